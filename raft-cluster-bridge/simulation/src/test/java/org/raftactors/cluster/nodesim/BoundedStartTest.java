package org.raftactors.cluster.nodesim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.Rejection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.state.internal.storage.Database;

/** Counts what the start of a recording node reads, with the default intervals. */
@Tag("long")
class BoundedStartTest {
  private static final int COMMAND_BYTES = 8 << 10;

  /** One early save of the log's state, one checkpoint, and room for the system partition. */
  private static final long BOUND = (1024 + 256 + 64) << 10;

  private final RecordingNode node = new RecordingNode();
  private final SteeredCluster cluster = node.cluster;
  private int ids;

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "kill", "power cut"})
  void start_readsABoundedAmount_atTwoAges(String end) {
    Ticket ticket = addAndPrepare();
    for (int commands : List.of(200, 600)) {
      write(commands);
      cluster.pass(61); // The rows are flushed once a minute.
      write(40);

      StartProgress start =
          switch (end) {
            case "stop" -> restart(Machine::stop);
            case "kill" -> restart(machine -> machine.state().killBeforeFlush());
            default -> restart(machine -> machine.cutPower(LastBatch.ABSENT));
          };

      assertThat(start.readBytes()).isBetween(1L, BOUND);
      assertThat(start.appliedEntries()).isLessThanOrEqualTo(end.equals("stop") ? 0 : 40);
      assertThat(start.restoredBytes()).as("only the cluster's map").isLessThan(2 << 10);
    }
    assertEachCountsOnce(ticket);
  }

  @Test
  void start_staysBounded_whenEachRunIsShorterThanTheIntervals() {
    for (int run = 0; run < 9; run++) {
      write(25);
      assertThat(restart(Machine::stop).readBytes()).isLessThan(BOUND);
    }
  }

  @Test
  void checkpoint_doesNotGrow_withFailuresAndRetries() {
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("fail")) {
            throw new IllegalStateException();
          }
        };
    node.propose("a", "add").resultOrThrow();
    int bytes = checkpointBytesAfterFailuresAndRetries();

    assertThat(checkpointBytesAfterFailuresAndRetries()).isEqualTo(bytes);
    assertThat(restart(Machine::stop).readBytes()).isLessThan(BOUND);
    assertThat(node.countOf("a")).isEqualTo(1);
  }

  /** Other writes come between them, because neighbouring entries are listed as one range. */
  private int checkpointBytesAfterFailuresAndRetries() {
    for (int i = 0; i < 20; i++) {
      write(1);
      assertThat(node.propose("a", "fail")).isInstanceOf(Rejection.class);
      write(1);
      node.propose("a", "add").resultOrThrow();
    }
    write(40);
    cluster.pass(2);
    return node.machine.state().disk().entries().firstEntry().getValue().length;
  }

  @Test
  void start_staysBounded_afterASplitAndAMerge() {
    Ticket ticket = addAndPrepare();
    write(40);
    PartitionId parent = cluster.ask(node.machine, at -> completedStage(at.partitionFor("a")));
    cluster.ask(node.machine, at -> at.cluster().partitions().split(parent));
    assertBoundedWith(4);
    cluster.ask(node.machine, at -> at.cluster().partitions().merge(parent, new PartitionId(4)));
    assertBoundedWith(3);
    assertEachCountsOnce(ticket);
  }

  private void assertBoundedWith(int partitions) {
    cluster.pass(30);
    assertThat(cluster.leaders()).hasSize(partitions);
    write(260);
    assertThat(restart(Machine::stop).readBytes()).isLessThan(BOUND);
  }

  /** Release 0.5.0 deletes the checkpoint, and a later release may write another version. */
  @ParameterizedTest
  @ValueSource(strings = {"deleted", "newer version", "other term", "cut off"})
  void start_readsTheWholeLogOnce_withoutAUsableCheckpoint(String fault) {
    Ticket ticket = addAndPrepare();
    write(200);
    end(Machine::stop);

    try (Database database = node.machine.state().disk().open();
        Database.Batch batch = database.batch()) {
      Map.Entry<byte[], byte[]> checkpoint = node.machine.state().disk().entries().firstEntry();
      byte[] address = checkpoint.getKey();
      assertThat(address).startsWith(0).endsWith(new byte[Long.BYTES]);
      switch (fault) {
        case "deleted" -> batch.delete(address);
        case "newer version" -> batch.put(address, raisedAt(0, checkpoint.getValue()));
        case "other term" -> batch.put(address, raisedAt(16, checkpoint.getValue()));
        default -> batch.put(address, new byte[] {1, 0});
      }
      batch.write();
      database.flush();
    }

    assertThat(start().readBytes()).isGreaterThan(200L * COMMAND_BYTES);
    assertThat(restart(Machine::stop).readBytes()).isLessThan(BOUND);
    assertEachCountsOnce(ticket);
  }

  private static byte[] raisedAt(int offset, byte[] bytes) {
    byte[] changed = bytes.clone();
    changed[offset]++;
    return changed;
  }

  @Test
  void purge_removesAnEndedCommand_fromTheCheckpoint() {
    Ticket ticket =
        node.ask(at -> at.prepare("a", "a secret", Duration.ofHours(1))).resultOrThrow();
    write(40);
    node.ask(at -> at.commit(ticket)).resultOrThrow();
    cluster.pass(2);
    assertThat(storedValues()).anyMatch(value -> value.contains("secret"));

    var purge = cluster.ask(node.machine, at -> completedStage(at.purge(Duration.ofSeconds(1))));
    assertThat(cluster.world.runUntil(() -> purge.status().step().isEmpty(), Duration.ofMinutes(5)))
        .isTrue();
    end(machine -> machine.state().killBeforeFlush());

    assertThat(purge.status().left()).isEmpty();
    assertThat(storedValues()).isNotEmpty().noneMatch(value -> value.contains("secret"));
  }

  private List<String> storedValues() {
    return node.machine.state().disk().entries().values().stream()
        .map(value -> new String(value, ISO_8859_1))
        .toList();
  }

  private Ticket addAndPrepare() {
    node.propose("a", "add").resultOrThrow();
    return node.ask(at -> at.prepare("a", "a add", Duration.ofHours(1))).resultOrThrow();
  }

  private void assertEachCountsOnce(Ticket ticket) {
    node.propose("a", "add").resultOrThrow();
    node.ask(at -> at.commit(ticket)).resultOrThrow();
    assertThat(node.countOf("a")).isEqualTo(2);
  }

  private void write(int commands) {
    String command = "a " + "x".repeat(COMMAND_BYTES);
    for (int i = 0; i < commands; i++) {
      node.ask(at -> at.proposeOnce(command, RequestId.forCommand("id" + ids++))).resultOrThrow();
    }
  }

  private StartProgress restart(Consumer<Machine> how) {
    end(how);
    return start();
  }

  private void end(Consumer<Machine> how) {
    how.accept(node.machine);
    assertThat(cluster.world.runUntil(() -> node.machine.process() == null, Duration.ofMinutes(2)))
        .isTrue();
  }

  private StartProgress start() {
    cluster.start();
    return StartProgress.of(node.machine.process().system());
  }
}
