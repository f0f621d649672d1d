package org.raftactors.internal.support.security;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/** A CA whose certificates begin at a fixed time, and nodes with its files. */
public final class TestCa {

  static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  record Issued(String chain, KeyPair keys, BigInteger serial) {}

  /** A node with files and a clock of its own, which looks at them only when it is told to. */
  public static final class Node {
    final Path directory;
    final NodeSecurity security;
    volatile Instant now = START.plusSeconds(1);

    Node(Path parent, String id, Issued issued, TestCa trusted) throws Exception {
      directory = Files.createTempDirectory(parent, id);
      install(issued);
      write("ca", trusted.certificate);
      write("crl", trusted.revoke());
      security = start(id);
    }

    /** Reads the files as a new process would. */
    NodeSecurity start(String id) {
      Map<String, String> settings = new HashMap<>(Map.of("raft-actors.node.node-id", id));
      for (String file : List.of("certificate", "key", "ca", "crl")) {
        settings.put("raft-actors.security.tls." + file, directory.resolve(file).toString());
      }
      return new NodeSecurity(
          ConfigFactory.parseMap(settings).withFallback(ConfigFactory.defaultReference()),
          () -> now);
    }

    void install(Issued issued) throws IOException {
      write("certificate", issued.chain());
      write("key", pem(new JcaPKCS8Generator(issued.keys().getPrivate(), null)));
    }

    void write(String file, String text) throws IOException {
      Files.writeString(directory.resolve(file), text);
    }

    void reload() {
      security.refresh();
      security.refresh();
    }

    public void advanceTo(int day) {
      now = START.plus(Duration.ofDays(day));
      reload();
    }

    public NodeTls tls() {
      return security.tls().orElseThrow();
    }

    /** Expects one node at every address, and replica i on node ni. */
    public Node expecting(String node) {
      tls()
          .expect(
              new NodeDirectory() {
                @Override
                public Set<String> nodesAt(String host, int port) {
                  return node.isEmpty() ? Set.of() : Set.of(node);
                }

                @Override
                public String nodeOf(long group, ReplicaId replica) {
                  return "n" + replica.value();
                }
              });
      return this;
    }

    public List<String> refusals() {
      return security.status().refusals().stream().map(SecurityStatus.Refusal::reason).toList();
    }
  }

  private final Instant start;
  private final X500Name name;
  private final KeyPair keys = keys("EC");
  private final String intermediates;
  private long serials;
  final String certificate;
  final BigInteger serial;

  /** A root. All have the same name and serial numbers. */
  public TestCa() throws Exception {
    this(null);
  }

  /** Returns a root whose certificates are valid by the real clock. */
  public static TestCa validNow() throws Exception {
    return new TestCa(null, Instant.now().minus(Duration.ofHours(1)));
  }

  TestCa(@Nullable TestCa parent) throws Exception {
    this(parent, START);
  }

  private TestCa(@Nullable TestCa parent, Instant start) throws Exception {
    this.start = start;
    name = new X500Name(parent == null ? "CN=root" : "CN=intermediate");
    TestCa issuer = parent == null ? this : parent;
    var signed =
        issuer
            .begin(name, keys, 100)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .build(issuer.signer());
    certificate = pem(signed);
    serial = signed.getSerialNumber();
    intermediates = parent == null ? "" : certificate;
  }

  /** Another certificate of this root, with the same key. */
  String prolonged(int days) throws Exception {
    return pem(
        begin(name, keys, days)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .build(signer()));
  }

  /** A node whose certificate is valid for ten days. */
  public Node node(Path parent, String id) throws Exception {
    return new Node(parent, id, issue(id, 10), this);
  }

  /** Writes a node's files below a directory, and returns the settings that name them. */
  public String settingsFor(Path parent, String id) throws Exception {
    Issued issued = issue(id, 30);
    Path files = Files.createTempDirectory(Files.createDirectories(parent), "tls");
    String key = pem(new JcaPKCS8Generator(issued.keys().getPrivate(), null));
    return "raft-actors.security.tls { certificate = \"%s\", key = \"%s\", ca = \"%s\" }"
        .formatted(
            Files.writeString(files.resolve("certificate.pem"), issued.chain()),
            Files.writeString(files.resolve("key.pem"), key),
            Files.writeString(files.resolve("ca.pem"), certificate));
  }

  /** Writes a new certificate for all nodes with its key, and returns its serial number. */
  public BigInteger share(Path files, int days) throws Exception {
    Issued issued = issue("*", days);
    Files.writeString(files.resolve("ca"), certificate);
    Files.writeString(files.resolve("certificate"), issued.chain());
    Files.writeString(
        files.resolve("key"), pem(new JcaPKCS8Generator(issued.keys().getPrivate(), null)));
    return issued.serial();
  }

  /** Gives a node a new certificate of this CA. */
  public void renew(Node node, String id) throws Exception {
    node.install(issue(id, 20));
    node.reload();
  }

  Issued issue(String node, int days) throws Exception {
    return issue(NodeTls.NODE_URI + node, days, keys("EC"));
  }

  Issued issue(String uri, int days, KeyPair pair, KeyPurposeId... purposes) throws Exception {
    var draft =
        begin(new X500Name("CN=n1"), pair, days)
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
    if (purposes.length > 0) {
      draft.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }
    var signed = draft.build(signer());
    return new Issued(pem(signed) + intermediates, pair, signed.getSerialNumber());
  }

  /** A list that is overdue. */
  public String revoke(BigInteger... revoked) throws Exception {
    X509v2CRLBuilder list =
        new X509v2CRLBuilder(name, Date.from(start)).setNextUpdate(Date.from(start));
    for (BigInteger each : revoked) {
      list.addCRLEntry(each, Date.from(start), CRLReason.keyCompromise);
    }
    return pem(list.build(signer()));
  }

  private X509v3CertificateBuilder begin(X500Name subject, KeyPair pair, int days) {
    return new JcaX509v3CertificateBuilder(
        name,
        BigInteger.valueOf(++serials),
        Date.from(start),
        Date.from(start.plus(Duration.ofDays(days))),
        subject,
        pair.getPublic());
  }

  private ContentSigner signer() throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
  }

  static KeyPair keys(String algorithm) throws Exception {
    return KeyPairGenerator.getInstance(algorithm).generateKeyPair();
  }

  static String pem(Object content) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
      pem.writeObject(content);
    }
    return text.toString();
  }
}
