package org.raftactors.internal.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.security.TestCa.Issued;
import org.raftactors.internal.support.security.TestCa.Node;

/** Handshakes between engines in memory, with clocks and looks at the files in the test's hand. */
@Tag("long")
class NodeTlsTest {

  /** Both ends of a connection. */
  private static final class Connection {
    private final SSLEngine client;
    private final SSLEngine server;
    private final ByteBuffer up = ByteBuffer.allocate(1 << 16);
    private final ByteBuffer down = ByteBuffer.allocate(1 << 16);

    Connection(SSLEngine client, Node to) {
      this.client = client;
      this.server = to.tls().accepting("link", "");
      client.setUseClientMode(true);
    }

    Connection(Node from, Node to) {
      this(from.tls().connecting("link", "there", 1), to);
    }

    boolean carriesData() {
      ByteBuffer sent = ByteBuffer.allocate(1);
      ByteBuffer arrived = ByteBuffer.allocate(1 << 16);
      try {
        for (int round = 0; round < 20; round++) {
          step(client, sent, up, down, arrived);
          step(server, ByteBuffer.allocate(0), down, up, arrived);
        }
      } catch (SSLException refused) {
        assertThat(arrived.position()).isZero();
      }
      return arrived.position() == 1;
    }

    private static void step(
        SSLEngine engine, ByteBuffer data, ByteBuffer out, ByteBuffer in, ByteBuffer arrived)
        throws SSLException {
      engine.wrap(data, out);
      engine.unwrap(in.flip(), arrived);
      in.compact();
      Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
    }
  }

  @TempDir Path directory;
  private TestCa ca;
  private Node n1;
  private Node n2;

  @BeforeEach
  void makeNodes() throws Exception {
    ca = new TestCa();
    n1 = ca.node(directory, "n1");
    n2 = ca.node(directory, "n2");
  }

  private static boolean connects(Node from, Node to) {
    return new Connection(from, to).carriesData();
  }

  /** A client that trusts the CA, and shows what no node would start with. */
  private SSLContext stranger(Issued issued) throws IOException {
    return new Identity(
            new TextFile("", "", issued.chain()),
            new TextFile("", "", TestCa.pem(issued.keys().getPrivate())))
        .context(trusting());
  }

  private PeerCheck trusting() {
    return new PeerCheck(n2.tls(), Set::of, (reason, detail) -> {});
  }

  private void assertRefused(SSLContext client, String reason, String detail) {
    assertThat(new Connection(client.createSSLEngine("there", 1), n1).carriesData()).isFalse();
    assertThat(n1.refusals()).startsWith(reason);
    assertThat(n1.security.status().refusals().get(0).detail()).contains(detail);
  }

  @Test
  void acceptingNode_refusesBadCertificatesAndSaysWhy() throws Exception {
    Issued revoked = ca.issue("n3", 10);
    n1.write("crl", ca.revoke(revoked.serial()));
    n1.advanceTo(2);
    assertRefused(stranger(revoked), "revoked", "node n3 (serial 4) is revoked");
    assertRefused(stranger(ca.issue("n3", 1)), "expired", "expired at 2030-01-02");
    assertRefused(stranger(new TestCa().issue("n3", 10)), "foreign", "issued by 'CN=root'");
    KeyPair keys = revoked.keys();
    assertRefused(stranger(ca.issue("urn:web:n3", 10, keys)), "wrong-name", "does not name a node");
    assertRefused(
        stranger(ca.issue(NodeTls.NODE_URI + "n3", 10, keys, KeyPurposeId.id_kp_serverAuth)),
        "foreign",
        "clientAuth");
    SSLContext anonymous = SSLContext.getInstance("TLS");
    anonymous.init(null, new TrustManager[] {trusting()}, null);
    assertRefused(anonymous, "no-certificate", "no certificate");
    assertThat(connects(n2, n1)).isTrue();
  }

  @Test
  void earlierSession_isOfNoUse_afterRevocation() throws Exception {
    Issued issued = ca.issue("n3", 10);
    SSLContext client = stranger(issued);
    assertThat(new Connection(client.createSSLEngine("there", 1), n1).carriesData()).isTrue();
    n1.write("crl", ca.revoke(issued.serial()));
    n1.reload();
    assertRefused(client, "revoked", "n3");
  }

  @Test
  void connectingNode_insistsOnTheNodeItMeant() {
    assertThat(connects(n1.expecting("n2"), n2)).isTrue();
    assertThat(connects(n1.expecting("n3"), n2)).isFalse();
    assertThat(n1.refusals()).containsExactly("wrong-name");
  }

  @Test
  void sharedCertificate_namesEveryNodeOfItsCa() throws Exception {
    Issued shared = ca.issue("*", 10);
    Node n3 = new Node(directory, "n3", shared, ca);
    PeerEngine toShared = n1.expecting("n3").tls().connecting("link", "there", 1);

    assertThat(new Connection(toShared, n3).carriesData()).isTrue();
    assertThat(toShared.mayBe("n7")).isTrue();
    assertThat(toShared.mayHost(1, new ReplicaId(8))).isTrue();
    assertThat(connects(n3, new Node(directory, "n4", shared, ca))).isTrue();
    assertThat(connects(n3.expecting("n1"), n2)).isFalse();
    assertRefused(stranger(new TestCa().issue("*", 10)), "foreign", "issued by 'CN=root'");
  }

  @Test
  void asteriskInAnId_isNoPattern() {
    assertThatThrownBy(() -> new Node(directory, "n1", ca.issue("n*", 10), ca))
        .hasMessageContaining("does not name node n1");
  }

  @Test
  void node_doesNotStart_withFilesThatOthersWouldRefuse() {
    assertThatThrownBy(() -> new Node(directory, "n1", ca.issue("n2", 10), ca))
        .hasMessageContainingAll(
            "raft-actors.security.tls.certificate = ", "does not name node n1");
    assertThatThrownBy(() -> new Node(directory, "n1", ca.issue("n1", 0), ca))
        .hasMessageContaining("has expired");
    assertThatThrownBy(() -> new Node(directory, "n1", ca.issue("n1", 10), new TestCa()))
        .hasMessageContaining("no valid chain");
  }

  @Test
  void openConnections_end_whenTheIntermediateCaIsRevoked() throws Exception {
    TestCa intermediate = new TestCa(ca);
    Node n3 = new Node(directory, "n3", intermediate.issue("n3", 10), ca);
    List<Connection> open =
        List.of(new Connection(n1, n3), new Connection(n3, n1), new Connection(n2, n1));
    assertThat(open).allMatch(Connection::carriesData);
    n1.write("crl", ca.revoke(intermediate.serial));
    n1.reload();
    assertThat(open).map(Connection::carriesData).containsExactly(false, false, true);
    assertThat(n1.refusals()).containsExactly("revoked");
  }

  @Test
  void expiredCa_admitsNobody() throws Exception {
    n1.advanceTo(101);
    assertRefused(stranger(ca.issue("n3", 200)), "expired", "'CN=root'");
    assertThat(n1.security.status().problems()).singleElement().asString().contains("has expired");
  }

  @Test
  void expiryOfTheCa_isAnnounced_untilItIsProlonged() throws Exception {
    Node n3 = new Node(directory, "n3", ca.issue("n3", 200), ca);
    n3.advanceTo(95);
    assertThat(n3.security.status().certificateExpiry())
        .contains(TestCa.START.plus(Duration.ofDays(100)));
    assertThat(n3.security.status().problems())
        .singleElement()
        .asString()
        .contains("'CN=root'", "expires at 2030-04-11");
    n3.write("ca", ca.certificate + ca.prolonged(101) + ca.prolonged(300));
    n3.reload();
    assertThat(n3.security.status().certificateExpiry())
        .contains(TestCa.START.plus(Duration.ofDays(200)));
    assertThat(n3.security.status().problems()).isEmpty();
  }

  @Test
  @DisplayName("L-12: certificate, CA and revocation list change without a restart")
  void ca_isReplaced_withoutARestart() throws Exception {
    TestCa next = new TestCa();
    Node old = ca.node(directory, "n3");
    old.write("ca", ca.certificate + next.certificate);
    old.reload();
    Issued renewed = next.issue("n1", 50);
    n1.write("ca", ca.certificate + next.certificate);
    n1.write("crl", ca.revoke(renewed.serial())); // the same number, but of the old CA
    n1.install(renewed);
    n1.reload();
    assertThat(n1.security.status().certificateExpiry())
        .contains(TestCa.START.plus(Duration.ofDays(50)));
    Connection open = new Connection(old, n1);
    assertThat(open.carriesData()).isTrue();
    n1.write("ca", next.certificate);
    n1.write("crl", next.revoke());
    n1.reload();
    assertThat(open.carriesData()).isFalse();
    assertThat(connects(next.node(directory, "n2"), n1)).isTrue();
  }

  @Test
  void badFiles_leaveTheOldOnesInUse() throws Exception {
    assertKept("certificate", ca.issue("n1", 20).chain(), "is not the key of");
    assertKept("ca", ca.certificate + ca.certificate.substring(0, 99), "ends within a block");
    assertKept("ca", "", "but has none");
    assertKept("crl", new TestCa().revoke(), "signed by no CA");
    assertKept("key", "-----BEGIN ENCRYPTED PRIVATE KEY-----", "must not be encrypted");
  }

  private void assertKept(String file, String content, String problem) throws IOException {
    String good = Files.readString(n1.directory.resolve(file));
    n1.write(file, content);
    n1.security.refresh();
    assertThat(n1.security.status().problems()).as("while it may still be written").isEmpty();
    n1.security.refresh();
    assertThat(n1.security.status().problems())
        .singleElement()
        .asString()
        .contains("are not taken", problem);
    assertThat(connects(n2, n1)).isTrue();
    n1.write(file, good);
    n1.reload();
    assertThat(n1.security.status().problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"RSA, RSA PRIVATE KEY", "EC, EC PRIVATE KEY", "Ed25519, PRIVATE KEY"})
  void keys_areRead_asToolsAndEditorsWriteThem(String algorithm, String label) throws Exception {
    Issued issued = ca.issue(NodeTls.NODE_URI + "n3", 10, TestCa.keys(algorithm));
    Node n3 = new Node(directory, "n3", issued, ca);
    String key = TestCa.pem(issued.keys().getPrivate());
    assertThat(key).contains("BEGIN " + label);
    n3.write("key", "\uFEFF" + ("Bag Attributes\n\n" + issued.chain() + key).replace("\n", "\r\n"));
    n3.reload();
    assertThat(n3.security.status().problems()).isEmpty();
    assertThat(connects(n3, n1)).isTrue();
    assertThat(connects(n1, n3)).isTrue();
  }

  @Test
  void listOfAnIntermediateCa_staysInForce_whileTheCaIsChanged() throws Exception {
    TestCa issuer = new TestCa(ca);
    TestCa nextRoot = new TestCa();
    TestCa nextIssuer = new TestCa(nextRoot); // with the same name and serial numbers
    Issued revoked = issuer.issue("n4", 10);
    Node sameSerial = new Node(directory, "n5", nextIssuer.issue("n5", 10), nextRoot);
    sameSerial.write("ca", ca.certificate + nextRoot.certificate);
    sameSerial.reload();
    n1.install(issuer.issue("n1", 10));
    n1.write("crl", issuer.revoke(revoked.serial()));
    n1.write("ca", ca.certificate + nextRoot.certificate);
    n1.reload();
    Node old = new Node(directory, "n4", revoked, ca);
    old.write("ca", ca.certificate + nextRoot.certificate);
    old.reload();

    n1.install(nextIssuer.issue("n1", 30));
    n1.reload();
    assertThat(n1.security.status().problems()).isEmpty();
    assertThat(n1.security.certificateLifetime()).contains(Duration.ofDays(30));
    assertThat(connects(sameSerial, n1)).isTrue();
    assertThat(connects(old, n1)).isFalse();
    assertThat(n1.refusals()).containsExactly("revoked");
  }

  @Test
  void fileWithAnUnreadPart_isNotTaken() throws Exception {
    String binary = "0\1\2\6";
    assertKept("ca", ca.certificate + binary, "binary data, such as DER");
    assertKept("crl", ca.revoke() + binary, "binary data, such as DER");
  }

  @Test
  void start_isRefused_ifARevocationListIsNotRead() throws Exception {
    n1.write("crl", ca.revoke() + "0\1\2\6");

    assertThatThrownBy(() -> n1.start("n1")).hasMessageContainingAll("tls.crl", "-inform DER");
  }

  @Test
  void nodeThatStartsWithAnUnreadPart_reportsItAndStillRenews() throws Exception {
    n1.write("ca", ca.certificate + "0\1\2\6");
    NodeSecurity restarted = n1.start("n1");
    n1.install(ca.issue("n1", 30));
    restarted.refresh();
    restarted.refresh();
    assertThat(restarted.certificateLifetime()).contains(Duration.ofDays(30));
    assertThat(restarted.status().problems()).singleElement().asString().contains("is not read");
  }
}
