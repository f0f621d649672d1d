package org.raftactors.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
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
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads PEM files. Text around the blocks, and blocks of other kinds, are left out. */
public final class Pem {

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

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
      for (byte[] block : someBlocks(file, "CERTIFICATE")) {
        all.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
      }
    } catch (CertificateException e) {
      throw file.bad("certificate " + (all.size() + 1) + " is damaged: " + e.getMessage());
    }
    return List.copyOf(all);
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
    byte[] algorithm = new byte[readDerHeader(info)];
    info.get(algorithm);
    return der(
        SEQUENCE, der(INTEGER, new byte[1]), der(SEQUENCE, algorithm), der(OCTET_STRING, bare));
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
          "it must be PEM with a block -----BEGIN %s-----, but has %s"
              .formatted(label, others.isEmpty() ? "none" : "only " + String.join(", ", others)));
    }
    return blocks;
  }

  private static List<byte[]> blocks(TextFile file, String label) {
    String text = file.text();
    List<byte[]> blocks = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
      if (end < 0) {
        throw file.bad("it ends within a block " + begin.group(1));
      }
      if (begin.group(1).equals(label)) {
        try {
          blocks.add(
              Base64.getDecoder().decode(text.substring(begin.end(), end).replaceAll("\\s", "")));
        } catch (IllegalArgumentException e) {
          throw file.bad("a block " + label + " is not Base64");
        }
      }
    }
    return blocks;
  }
}
