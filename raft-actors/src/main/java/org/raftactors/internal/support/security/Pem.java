package org.raftactors.internal.support.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads PEM files. Text around the blocks, and blocks of other kinds, are left out. {@link #unread}
 * tells if that may hide a certificate or a revocation list.
 *
 * <p>No library on the class path does this job. {@code CertificateFactory.generateCertificates}
 * refuses a file that also has a key, and {@code pekko-pki} reads only keys for RSA. The JDK's own
 * {@code PEMDecoder} is a preview in Java 25.
 */
public final class Pem {

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private static final Pattern BINARY = Pattern.compile("[\\x00-\\x06]");
  private static final Pattern DAMAGED_BLOCK =
      Pattern.compile(
          "(?i:\\p{Pd}\\h*(BEGIN|END)\\h.{0,16}(CERTIFICATE|CRL))|(?m:^MI[A-Za-z0-9+/]{62})");

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String TRUSTED = "TRUSTED CERTIFICATE";

  /** The identifiers of the usages serverAuth and anyExtendedKeyUsage, in DER. */
  private static final List<String> SERVER_USAGES = List.of("06082b06010505070301", "0604551d2500");

  private static final int REJECTED_USAGES = 0xa0;
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  /** The content of a block, and the place of the whole block in the text. */
  private record Block(String label, String base64, int start, int end) {}

  private Pem() {}

  /**
   * Reads certificates.
   *
   * @param file with at least one
   * @return in the order of the file
   * @throws IllegalArgumentException if there is none, or one is damaged
   */
  public static List<X509Certificate> certificates(TextFile file) {
    List<X509Certificate> all = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (byte[] block : someBlocks(file, CERTIFICATE)) {
        all.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
      }
    } catch (CertificateException e) {
      throw file.bad("certificate " + (all.size() + 1) + " is damaged: " + e.getMessage());
    }
    return List.copyOf(all);
  }

  /**
   * Finds content that may be meant as a certificate or a revocation list, but is not read.
   *
   * @param file of certificates or lists
   * @return a sentence with the setting, the file and the remedy; empty if there is no such content
   * @throws IllegalArgumentException if a block is damaged
   */
  public static Optional<String> unread(TextFile file) {
    return unreadPart(file).map(part -> file + ": a part of it is not read, because " + part);
  }

  private static Optional<String> unreadPart(TextFile file) {
    StringBuilder around = new StringBuilder();
    int position = 0;
    for (Block block : allBlocks(file)) {
      if (block.label().equals("PKCS7") || block.label().equals("CMS")) {
        return Optional.of("it has a PKCS#7 bundle: 'openssl pkcs7 -print_certs' converts it");
      } else if (block.label().equals(TRUSTED) && !isTrustedForTls(content(file, block))) {
        return Optional.of(
            "it has a "
                + TRUSTED
                + " with restricted usages: 'openssl x509' writes it without them");
      }
      around.append(file.text(), position, block.start()).append('\n');
      position = block.end();
    }
    around.append(file.text(), position, file.text().length());
    if (BINARY.matcher(around).find()) {
      return Optional.of(
          "it has binary data, such as DER, or an encoding other than UTF-8 and UTF-16: 'openssl"
              + " x509 -inform DER' or 'openssl crl -inform DER' converts DER to PEM");
    }
    return DAMAGED_BLOCK.matcher(around).find()
        ? Optional.of(
            "a block lacks an exact line -----BEGIN ...-----, with plain hyphens, blanks and"
                + " capital letters")
        : Optional.empty();
  }

  /** OpenSSL may append a list of trusted and a list of rejected usages to a certificate. */
  private static boolean isTrustedForTls(byte[] block) {
    try {
      ByteBuffer in = ByteBuffer.wrap(block);
      readDerContent(in);
      ByteBuffer settings = ByteBuffer.wrap(in.hasRemaining() ? readDerContent(in) : new byte[0]);
      while (settings.hasRemaining()) {
        int tag = Byte.toUnsignedInt(settings.get(settings.position()));
        String content = HexFormat.of().formatHex(readDerContent(settings));
        if (tag == REJECTED_USAGES
            || (tag == SEQUENCE && SERVER_USAGES.stream().noneMatch(content::contains))) {
          return false;
        }
      }
      return true;
    } catch (BufferUnderflowException damaged) {
      return false;
    }
  }

  static List<X509CRL> revocationLists(TextFile file) {
    List<X509CRL> all = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (byte[] block : someBlocks(file, "X509 CRL")) {
        all.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(block)));
      }
    } catch (GeneralSecurityException e) {
      throw file.bad("list " + (all.size() + 1) + " is damaged: " + e.getMessage());
    }
    return all;
  }

  /** Reads a key in PKCS#8, PKCS#1 or SEC1, of the same algorithm as a public one. */
  static PrivateKey key(TextFile file, PublicKey partner) throws GeneralSecurityException {
    if (file.text().contains("BEGIN ENCRYPTED") || file.text().contains("4,ENCRYPTED")) {
      throw file.bad("the key must not be encrypted: 'openssl pkey' writes it without a password");
    }
    List<byte[]> bare = blocks(file, partner.getAlgorithm() + " PRIVATE KEY");
    byte[] pkcs8 =
        bare.isEmpty() ? someBlocks(file, "PRIVATE KEY").get(0) : asPkcs8(bare.get(0), partner);
    return KeyFactory.getInstance(partner.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  /** PKCS#8 is a version, the algorithm that the public key begins with, and the bare key. */
  private static byte[] asPkcs8(byte[] bare, PublicKey partner) {
    ByteBuffer info = ByteBuffer.wrap(partner.getEncoded());
    readDerHeader(info);
    byte[] algorithm = readDerContent(info);
    return der(
        SEQUENCE, der(INTEGER, new byte[1]), der(SEQUENCE, algorithm), der(OCTET_STRING, bare));
  }

  private static byte[] readDerContent(ByteBuffer in) {
    int length = readDerHeader(in);
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] content = new byte[length];
    in.get(content);
    return content;
  }

  /** Skips a tag and a length, and returns the length. */
  private static int readDerHeader(ByteBuffer in) {
    in.get();
    byte first = in.get();
    if (first >= 0) {
      return first;
    }
    byte[] length = new byte[first & 0x7f];
    in.get(length);
    return new BigInteger(1, length).intValue();
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static List<byte[]> someBlocks(TextFile file, String label) {
    List<byte[]> blocks = blocks(file, label);
    if (blocks.isEmpty()) {
      List<String> others =
          BEGIN.matcher(file.text()).results().map(found -> found.group(1)).distinct().toList();
      throw file.bad(
          "it must be PEM with a block -----BEGIN %s-----, but has %s%s"
              .formatted(
                  label,
                  others.isEmpty() ? "none" : "only " + String.join(", ", others),
                  unreadPart(file).map(part -> "; " + part).orElse("")));
    }
    return blocks;
  }

  private static List<byte[]> blocks(TextFile file, String label) {
    return allBlocks(file).stream()
        .filter(
            block ->
                block.label().equals(label)
                    || (label.equals(CERTIFICATE) && isOtherFormOfCertificate(file, block)))
        .map(block -> content(file, block))
        .toList();
  }

  private static boolean isOtherFormOfCertificate(TextFile file, Block block) {
    return block.label().equals("X509 CERTIFICATE")
        || (block.label().equals(TRUSTED) && isTrustedForTls(content(file, block)));
  }

  private static List<Block> allBlocks(TextFile file) {
    String text = file.text();
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    for (int position = 0; begin.find(position); ) {
      String lastLine = "-----END " + begin.group(1) + "-----";
      int end = text.indexOf(lastLine, begin.end());
      if (end < 0) {
        throw file.bad("it ends within a block " + begin.group(1));
      }
      position = end + lastLine.length();
      blocks.add(
          new Block(begin.group(1), text.substring(begin.end(), end), begin.start(), position));
    }
    return blocks;
  }

  private static byte[] content(TextFile file, Block block) {
    try {
      return Base64.getDecoder().decode(block.base64().replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw file.bad(
          "a block %s is not Base64%s"
              .formatted(
                  block.label(),
                  TextFile.oddCharacter(block.base64()).map(odd -> ": it has " + odd).orElse("")));
    }
  }
}
