package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.internal.commandline.ClientCredentials;

/** The command lines' CAs and tokens, against HTTPS servers that each have a CA of their own. */
class ClientCredentialsTest {

  private static final String HOST = "127.0.0.1";
  private static final Instant FAR = Instant.parse("2200-01-01T00:00:00Z");

  private record Server(URI address, String ca) {}

  @TempDir Path directory;
  private final List<HttpsServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private static Certificate issue(
      String subject, KeyPair keys, KeyPair ca, String host, Instant until) throws Exception {
    var names = new GeneralNames(new GeneralName(GeneralName.iPAddress, host));
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    new X500Name("CN=ca"),
                    BigInteger.ONE,
                    Date.from(Instant.EPOCH),
                    Date.from(until),
                    new X500Name(subject),
                    keys.getPublic())
                .addExtension(Extension.subjectAlternativeName, false, names)
                .addExtension(
                    Extension.basicConstraints, true, new BasicConstraints(keys.equals(ca)))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca.getPrivate())));
  }

  private Server serve(String certifiedHost, Instant until) throws Exception {
    KeyPair ca = KeyPairGenerator.getInstance("EC").generateKeyPair();
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    Certificate[] chain = {issue("CN=n1", keys, ca, certifiedHost, until)};
    store.setKeyEntry("own", keys.getPrivate(), new char[0], chain);
    KeyManagerFactory identity = KeyManagerFactory.getInstance("SunX509");
    identity.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(identity.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    server.start();
    servers.add(server);
    StringWriter pem = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(pem)) {
      writer.writeObject(issue("CN=ca", ca, ca, HOST, FAR));
    }
    return new Server(
        URI.create("https://" + HOST + ":" + server.getAddress().getPort() + "/"), pem.toString());
  }

  private String writeCas(String text) throws Exception {
    return Files.writeString(directory.resolve("ca.crt"), text).toString();
  }

  private HttpClient trusting(String cas) throws Exception {
    return new ClientCredentials(Map.of("RAFT_CA", writeCas(cas))).client().build();
  }

  private static int ask(HttpClient client, Server server) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(server.address()).build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private static String distrust(HttpClient client, Server server) {
    return ClientCredentials.distrust(catchThrowable(() -> ask(client, server))).orElseThrow();
  }

  @Test
  void client_followsTheFileOfCas() throws Exception {
    Server old = serve(HOST, FAR);
    Server renewed = serve(HOST, FAR);
    HttpClient client = trusting(old.ca());
    writeCas(renewed.ca().substring(0, 50));
    assertThat(distrust(client, renewed)).contains("former CAs stay in use", "ends within a block");
    writeCas(renewed.ca());
    assertThat(distrust(client, old)).contains("RAFT_CA");
    writeCas("");
    assertThat(ask(client, renewed)).isEqualTo(404);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
  void client_stillChecksTheHostName() throws Exception {
    Server server = serve("127.0.0.2", FAR);
    assertThat(distrust(trusting(server.ca()), server)).contains(HOST);
  }

  @Test
  void expiredCertificate_isNamedWithDateAndRemedy() throws Exception {
    Server server = serve(HOST, Instant.parse("2020-02-02T00:00:00Z"));
    assertThat(distrust(trusting(server.ca()), server))
        .contains("'CN=n1' has expired at 2020-02-02T00:00:00Z", "without a restart")
        .doesNotContain("RAFT_CA");
  }

  private String authorization(byte[] content) throws Exception {
    Path file = Files.write(directory.resolve("token"), content);
    return new ClientCredentials(Map.of("RAFT_TOKEN_FILE", file.toString()))
        .request(URI.create("https://" + HOST))
        .build()
        .headers()
        .firstValue("Authorization")
        .orElseThrow();
  }

  @Test
  void token_isRead_asShellsSaveIt() throws Exception {
    for (String text : List.of("secret\r\n", "\"secret\" \r\n", "'secret'")) {
      assertThat(authorization(text.getBytes(StandardCharsets.UTF_8))).isEqualTo("Bearer secret");
      assertThat(authorization(text.getBytes(StandardCharsets.UTF_16LE)))
          .isEqualTo("Bearer secret");
    }
    assertThatThrownBy(() -> authorization("\u201csecret\u201d".getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("LEFT DOUBLE QUOTATION MARK")
        .hasMessageNotContaining("secret");
  }
}
