package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.backup.BackupArchive;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.BackupName;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Standby;

/** An archive and a standby with nothing between them but a mock of an object store. */
class BucketStoreTest {

  private static final Path BACKUP = Path.of("src/test/resources/released/backup-0.1.0");

  @TempDir Path directory;
  private final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private volatile boolean failing;

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
      String method = exchange.getRequestMethod();
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (method.equals("GET")) {
        exchange.sendResponseHeaders(200, 0);
        exchange
            .getResponseBody()
            .write(name.isEmpty() ? page(exchange.getRequestURI().getQuery()) : objects.get(name));
        return;
      }
      if (method.equals("PUT")) {
        objects.put(name, failing ? Arrays.copyOf(body, body.length / 2) : body);
      } else if (!failing) {
        objects.remove(name);
      }
      exchange.sendResponseHeaders(failing ? 503 : 204, -1);
    }
  }

  /** One key to a page. */
  private byte[] page(String query) {
    String key = objects.higherKey(query.replaceFirst("list-type=2(&continuation-token=)?", ""));
    String content =
        key == null
            ? ""
            : "<Contents><Key>%s</Key></Contents><NextContinuationToken>%s</NextContinuationToken>"
                .formatted(key, key);
    return ("<ListBucketResult>" + content + "</ListBucketResult>").getBytes(UTF_8);
  }

  @Test
  void standby_followsABucket_despiteAnUploadThatFailedHalfWay() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/bucket", this::serve);
    server.start();
    try {
      BackupStore store =
          new BucketStore(
              URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/bucket"),
              request -> {});
      BackupArchive archive = new BackupArchive(store, 1, directory);
      Standby standby = new Standby(directory.resolve("standby"));
      archive.add(() -> Files.newInputStream(BACKUP));

      failing = true;
      assertThatThrownBy(() -> archive.add(() -> Files.newInputStream(BACKUP)))
          .hasMessageContaining("503");
      assertThat(objects).hasSize(3);
      assertThat(standby.follow(store).problems()).isEmpty();

      failing = false;
      BackupName last = archive.add(() -> Files.newInputStream(BACKUP));
      assertThat(objects).containsOnlyKeys(last.toString(), last + ".ok");
      assertThat(standby.promote(directory.resolve("n1"))).isEqualTo(BackupFile.verify(BACKUP));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void upload_fails_whenTheStoreStopsReading() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BackupStore store =
          new BucketStore(
              URI.create("http://127.0.0.1:" + deaf.getLocalPort() + "/bucket"),
              request -> {},
              1000);
      byte[] backup = new byte[64 << 20];
      assertThatThrownBy(() -> store.put("a", new ByteArrayInputStream(backup), backup.length))
          .hasMessageContaining("has taken no data");
    }
  }
}
