package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.fixtures.Retry;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * A replica hands values to a client of its own actor system, and shares nothing that can change.
 */
class LocalAnswersTest {

  sealed interface Result {}

  record Line(long cents) {}

  record Lines(List<Line> lines) implements Result {}

  /** Only the codec can copy it. */
  record Waiting(Deque<Line> lines) implements Result {
    Waiting {
      MAKERS.add(Thread.currentThread());
    }
  }

  private static final Line LINE = new Line(5);
  private static final Set<Thread> MAKERS = ConcurrentHashMap.newKeySet();
  private static final Set<Thread> HOSTS = ConcurrentHashMap.newKeySet();

  private static final class Statement implements DiskMachine<String, String, Result> {
    @Override
    public Result apply(ApplyContext context, String command, DiskState state) {
      state.of(command).put("row", byte[].class, new byte[] {1});
      return new Lines(List.of());
    }

    @Override
    public Result query(String query, DiskState state) {
      HOSTS.add(Thread.currentThread());
      return query.equals("lines")
          ? new Lines(List.of(LINE))
          : new Waiting(new ArrayDeque<>(List.of(LINE)));
    }
  }

  /** Changes the bytes that it reads, as the user of a wrapping buffer might. */
  private static final class Counting implements Codec<Integer> {
    @Override
    public byte[] encode(Integer value) {
      return new byte[] {value.byteValue()};
    }

    @Override
    public Integer decode(byte[] bytes, int offset, int length) {
      return (int) bytes[offset]++;
    }
  }

  private static ActorTestKit kit;
  private static RaftClient<String, String, Result> client;

  @BeforeAll
  static void start(@TempDir Path data) {
    var settings = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    kit = ActorTestKit.create(ConfigFactory.parseMap(settings));
    var application =
        RaftApplication.of(
            Codecs.of(String.class, String.class, Result.class).withKeys(key -> key, key -> key),
            StateStore.get(kit.system()).recording(new Statement()));
    var group = RaftGroup.of(kit.system(), "lines", 1, application);
    kit.spawn(group.replica(1));
    client = group.client();
  }

  @AfterAll
  static void stop() {
    ActorTestKit.shutdown(kit.system(), RealCluster.LONG);
  }

  @Test
  void answer_sharesItsRecords_onceItsClassHasPassedTheCodec() {
    Result first = read("lines");
    var next = (Lines) read("lines");

    assertThat(next).isEqualTo(first);
    assertThat(next.lines()).isInstanceOf(ArrayList.class).singleElement().isSameAs(LINE);
  }

  @Test
  void otherAnswer_isDecodedOnlyByTheReplicaThatChecksIt() {
    var answer = (Waiting) read("waiting");

    assertThat(answer.lines()).singleElement().isEqualTo(LINE).isNotSameAs(LINE);
    assertThat(MAKERS).isSubsetOf(HOSTS);
  }

  @Test
  void listedRow_sharesNoBytesWithTheState() {
    var listing = client.rows("row").map(row -> row.value(new Counting()));
    for (int i = 0; i < 50; i++) { // The rows of a busy replica stay on the heap for a moment.
      Retry.commit(_ -> client.propose("k"));

      for (int again = 0; again < 2; again++) {
        assertThat(listing.runWith(Sink.seq(), kit.system()).toCompletableFuture().join())
            .containsExactly(1);
      }
    }
  }

  private static Result read(String query) {
    return Retry.read(() -> client.read(query, ReadLevel.LINEARIZABLE)).result();
  }
}
