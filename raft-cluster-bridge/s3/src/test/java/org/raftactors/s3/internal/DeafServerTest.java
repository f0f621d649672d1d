package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.backup.BackupStore;

/** Servers that accept a connection and then stop reading, which no socket timeout notices. */
@Tag("release")
@Tag("nodes")
class DeafServerTest extends WithScriptedServer {

  private static final String PASSWORD = "changeit";
  private static final int SIZE = Upload.SMALLEST_PART;

  private static BackupStore storeAt(String scheme, ServerSocket deaf) {
    return store(
        "encryption=off&timeout=1s&attempts=1&endpoint=%s://127.0.0.1:%d"
            .formatted(scheme, deaf.getLocalPort()));
  }

  @Test
  void request_fails_whenTheTlsHandshakeGetsNoAnswer() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(storeAt("https", deaf)::list).hasMessageContaining("timed out");
    }
  }

  @Test
  void upload_fails_whenATlsServerStopsReading() throws Exception {
    try (ServerSocket deaf =
        trustedTls()
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      deaf.setReceiveBufferSize(4096);
      FutureTask<Socket> accepted = new FutureTask<>(() -> inviteTheBody(deaf.accept()));
      new Thread(accepted).start();

      assertThatThrownBy(() -> storeAt("https", deaf).put("a", new Generated(SIZE), SIZE))
          .hasMessageContainingAll("s3://bucket/kv/a: the upload has failed", "option timeout");
      assertThat(Thread.interrupted()).isFalse();
      accepted.get().close();
    }
  }

  private static Socket inviteTheBody(Socket socket) {
    try {
      socket.getInputStream().readNBytes(1);
      socket
          .getOutputStream()
          .write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      // On a busy machine, the client has given up during the handshake.
    }
    return socket;
  }

  private SSLContext trustedTls() throws Exception {
    Path file = directory.resolve("keys.p12");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test"));
    command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD));
    command.addAll(List.of("-keystore", file.toString(), "-J-XX:TieredStopAtLevel=1"));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    properties.set("javax.net.ssl.trustStore", file.toString());
    properties.set("javax.net.ssl.trustStorePassword", PASSWORD);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }
}
