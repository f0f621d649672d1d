package org.raftactors.cluster;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.raftactors.security.NodeTls;

/** A CA for the processes of one test. */
public final class Certificates {
  private static final X500Name NAME = new X500Name("CN=test");

  private final Path directory;
  private final KeyPair keys = newKeys();
  private long serials;

  /** Makes a CA that writes its files into a directory. */
  public Certificates(Path directory) {
    this.directory = directory;
  }

  /** Issues a certificate for a node id, and returns the settings that name the files. */
  public String issue(String id) {
    try {
      KeyPair own = newKeys();
      var name = new GeneralName(GeneralName.uniformResourceIdentifier, NodeTls.NODE_URI + id);
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
      var certificate =
          draft(new X500Name("CN=" + id), own)
              .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(name));
      var ca =
          draft(NAME, keys)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      return "raft-actors.security.tls { certificate = \"%s\", key = \"%s\", ca = \"%s\" }"
          .formatted(
              write(certificate.build(signer)),
              write(new JcaPKCS8Generator(own.getPrivate(), null)),
              write(ca.build(signer)));
    } catch (IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private X509v3CertificateBuilder draft(X500Name subject, KeyPair pair) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        NAME,
        BigInteger.valueOf(++serials),
        Date.from(now.minus(Duration.ofHours(1))),
        Date.from(now.plus(Duration.ofDays(30))),
        subject,
        pair.getPublic());
  }

  private Path write(Object content) throws IOException {
    Path file = Files.createTempFile(Files.createDirectories(directory), "tls", ".pem");
    try (JcaPEMWriter pem = new JcaPEMWriter(Files.newBufferedWriter(file))) {
      pem.writeObject(content);
    }
    return file;
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
