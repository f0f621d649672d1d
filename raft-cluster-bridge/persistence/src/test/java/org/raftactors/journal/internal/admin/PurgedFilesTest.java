package org.raftactors.journal.internal.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.Config;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.Http;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.admin.internal.http.UnguardedRoutes;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** Searches the real files of three nodes for an erased value, before and after a purge. */
@Tag("release")
@Tag("nodes")
class PurgedFilesTest {

  @AutoClose final JournalNodes nodes = JournalNodes.beside(3, "");

  private final byte[] secret = randomBytes(1);
  private final byte[] kept = randomBytes(2);
  private final AtomicBoolean writes = new AtomicBoolean(true);

  @Test
  void erasedValue_leavesAllFiles_whileOtherEntitiesWrite() throws Exception {
    Entity person = new Entity(nodes.system(1), "person");
    await(new Entity(nodes.system(1), "other").persist((Object) kept));
    await(person.persist((Object) secret));
    await(person.snapshot(secret));
    for (int node = 1; node <= 3; node++) {
      await(nodes.node(node).takeSnapshot(nodes.partitionOf("person"), JournalNodes.PATIENCE));
    }
    nodes.stop(3); // A stop ends the active segment.
    nodes.start(3);
    nodes.awaitReady();
    await(person.persist((Object) secret));
    assertThat(admin(0, "erase", "person", "--system", "journal")).contains("is erased");
    assertThat(String.join("\n", filesWith(secret)))
        .containsPattern("n1/\\d+\\.segment")
        .containsPattern("n3/\\d+\\.(segment|sst)")
        .containsPattern("n1/state/current/\\d+\\.sst")
        .containsPattern("n1/snapshots/.*\\.snapshot");
    List<String> addresses = List.of(serve(1), serve(2), serve(3));
    CompletableFuture<Integer> written = new CompletableFuture<>();
    keepWriting(new Entity(nodes.system(2), "person-" + sameOwnerAsThePerson()), written);

    assertThat(admin(1, "purge", "--grace", "1s", "--nodes", addresses.get(0)))
        .contains("n2 was not purged", "n3 was not purged");
    assertThat(admin(0, "purge", "--grace", "2s", "--nodes", String.join(",", addresses)))
        .contains("n3: waiting 2 s", "all nodes are purged");

    writes.set(false);
    assertThat(filesWith(secret)).isEmpty();
    assertThat(filesWith(kept)).isNotEmpty();
    int count = await(written);
    nodes.stop(1);
    assertThat(admin(0, "verify", nodes.directory(1).toString())).isNotEmpty();
    nodes.start(1);
    nodes.awaitReady();
    assertThat(Entity.recover(nodes.system(1), "other")).containsExactly(kept);
    assertThat(Entity.recover(nodes.system(1), "person-" + sameOwnerAsThePerson())).hasSize(count);
  }

  private int sameOwnerAsThePerson() {
    return Stream.iterate(0, n -> n + 1)
        .filter(n -> nodes.partitionOf("person-" + n).equals(nodes.partitionOf("person")))
        .findFirst()
        .orElseThrow();
  }

  private void keepWriting(Entity entity, CompletableFuture<Integer> end) {
    var system = nodes.system(2);
    var unused =
        entity
            .persist("item")
            .whenComplete(
                (events, failure) -> {
                  if (failure != null) {
                    end.completeExceptionally(failure);
                  } else if (writes.get()) {
                    system
                        .scheduler()
                        .scheduleOnce(
                            Duration.ofMillis(100),
                            () -> keepWriting(entity, end),
                            system.executionContext());
                  } else {
                    end.complete(events.size());
                  }
                });
  }

  private String serve(int node) {
    var server = Http.get(nodes.system(node)).newServerAt("127.0.0.1", 0);
    return "http://127.0.0.1:"
        + await(server.bind(UnguardedRoutes.of(nodes.system(node)))).localAddress().getPort();
  }

  private String admin(int status, String... arguments) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    Config settings = nodes.system(2).settings().config();
    int ended = new JournalTool(() -> settings, out, out).run(List.of(arguments));
    assertThat(ended).as(bytes.toString(UTF_8)).isEqualTo(status);
    return bytes.toString(UTF_8);
  }

  /** Looks for two parts of the value, since the header of a block may stand within one. */
  private List<String> filesWith(byte[] value) throws IOException {
    List<String> parts =
        List.of(new String(value, 100, 24, ISO_8859_1), new String(value, 600, 24, ISO_8859_1));
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(nodes.directory(1).getParent())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (parts.stream().anyMatch(new String(Files.readAllBytes(file), ISO_8859_1)::contains)) {
          found.add(file.toString());
        }
      }
    } catch (NoSuchFileException | UncheckedIOException justDeleted) {
      return filesWith(value);
    }
    return found;
  }

  /** No compression changes such bytes where they first occur in a block. */
  private static byte[] randomBytes(long seed) {
    byte[] bytes = new byte[1000];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }
}
