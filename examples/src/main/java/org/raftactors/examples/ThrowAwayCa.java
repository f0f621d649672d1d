package org.raftactors.examples;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.raftactors.internal.support.security.NodeTls;

/** A CA for trials on one machine. Its key is never written, so it ends with the process. */
public final class ThrowAwayCa {

  private static final X500Name NAME = new X500Name("CN=Raft Actors throw-away CA");
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path directory;
  private final KeyPair keys = newKeys();
  private final Map<String, BigInteger> serials = new HashMap<>();
  private final List<BigInteger> revoked = new ArrayList<>();

  /** Writes {@code ca.crt} and {@code ca.crl} to a directory, which is made if it is missing. */
  public ThrowAwayCa(Path directory) throws IOException, GeneralSecurityException {
    this.directory = Files.createDirectories(directory);
    writePem(
        "ca.crt",
        certificate(NAME, keys.getPublic())
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
            .build(signer()));
    writeRevocations();
  }

  /**
   * Writes a CA, certificates and tokens.
   *
   * @param arguments the directory, and the ids of the nodes
   */
  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    if (arguments.length < 2) {
      System.err.println("Usage: ThrowAwayCa DIRECTORY NODE...");
      System.exit(2);
    }
    ThrowAwayCa ca = new ThrowAwayCa(Path.of(arguments[0]));
    for (int i = 1; i < arguments.length; i++) {
      ca.issue(arguments[i]);
    }
    ca.writeTokens();
  }

  /**
   * Writes {@code NODE.crt} and {@code NODE.key} for a node on loopback, and for those it replaces.
   */
  public void issue(String node, String... replaced) throws IOException, GeneralSecurityException {
    KeyPair pair = newKeys();
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.dNSName, "localhost"));
    names.add(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    Stream.concat(Stream.of(node), Stream.of(replaced))
        .forEach(
            id ->
                names.add(
                    new GeneralName(GeneralName.uniformResourceIdentifier, NodeTls.NODE_URI + id)));
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    var issued =
        certificate(new X500Name("CN=" + node), pair.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(names.toArray(GeneralName[]::new)))
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
            .build(signer());
    serials.put(node, issued.getSerialNumber());
    writePem(node + ".key", new JcaPKCS8Generator(pair.getPrivate(), null));
    writePem(node + ".crt", issued);
  }

  /** Adds the newest certificate of a node to {@code ca.crl}. */
  public void revoke(String node) throws IOException, GeneralSecurityException {
    revoked.add(Objects.requireNonNull(serials.get(node), node));
    writeRevocations();
  }

  /** Writes {@code tokens} for the nodes, and {@code ROLE.token} for the clients of each role. */
  public void writeTokens() throws IOException {
    StringBuilder all = new StringBuilder();
    for (String role : List.of("monitor", "read", "write", "admin")) {
      String token = "%032x".formatted(new BigInteger(128, RANDOM));
      write(role + ".token", token + "\n");
      all.append(role).append(' ').append(token).append('\n');
    }
    write("tokens", all.toString());
  }

  private void writeRevocations() throws IOException, GeneralSecurityException {
    X509v2CRLBuilder list =
        new X509v2CRLBuilder(NAME, in(Duration.ZERO)).setNextUpdate(in(VALIDITY));
    revoked.forEach(serial -> list.addCRLEntry(serial, in(Duration.ZERO), CRLReason.unspecified));
    writePem("ca.crl", list.build(signer()));
  }

  private X509v3CertificateBuilder certificate(X500Name subject, PublicKey key)
      throws IOException, GeneralSecurityException {
    JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
    return new JcaX509v3CertificateBuilder(
            NAME, new BigInteger(64, RANDOM), in(Duration.ofHours(-1)), in(VALIDITY), subject, key)
        .addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key))
        .addExtension(
            Extension.authorityKeyIdentifier,
            false,
            ids.createAuthorityKeyIdentifier(keys.getPublic()));
  }

  private static Date in(Duration time) {
    return Date.from(Instant.now().plus(time));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private ContentSigner signer() throws GeneralSecurityException {
    try {
      return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private void writePem(String name, Object content) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
      pem.writeObject(content);
    }
    write(name, text.toString());
  }

  /** By way of a temporary file, which only its owner may read. */
  private void write(String name, String text) throws IOException {
    Path draft = Files.writeString(Files.createTempFile(directory, name, null), text);
    Files.move(draft, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }
}
