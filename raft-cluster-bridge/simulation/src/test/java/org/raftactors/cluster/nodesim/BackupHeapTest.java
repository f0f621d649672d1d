package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.Heap;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.commands.backup.BackupFile;

/** A backup of busy partitions whose snapshots are copies on the heap. */
class BackupHeapTest implements Heap.Judge {
  private static final int PARTITIONS = 24;
  private static final int COPY_BYTES = 256 << 10;
  private static final Duration LONG = Duration.ofMinutes(1);

  private final World world = new World(1);
  private final List<CompletableFuture<ProposalResult<String>>> results = new ArrayList<>();
  private final Map<String, Object> settings =
      new HashMap<>(Map.of("raft-actors.node.partitions", PARTITIONS));
  private int copies;
  private int mostCopies;
  private boolean writes = true;
  private Duration writingTime = Duration.ofMillis(50);
  private List<Integer> hangingViews = List.of();
  private int begunViews;

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  @SuppressWarnings("NullAway.Init") // The start of the node sets it.
  private RaftClient<String, String, String> client;

  /** Takes snapshots as the manual shows, and counts the copies that are open. */
  private final class Copying implements StateMachine<String, String, String> {
    private final SimulatedProcess process;

    Copying(SimulatedProcess process) {
      this.process = process;
    }

    @Override
    public String apply(ApplyContext context, String command) {
      return "";
    }

    @Override
    public String query(String query) {
      return "";
    }

    @Override
    public SnapshotView snapshot() {
      mostCopies = Math.max(mostCopies, ++copies);
      return SnapshotView.of(new byte[COPY_BYTES])
          .andThen(
              new SnapshotView() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                  try {
                    // The disk is slow.
                    process.sleep(hangingViews.contains(++begunViews) ? LONG : writingTime);
                  } catch (InterruptedException e) {
                    throw new IOException(e);
                  }
                }

                @Override
                public void close() {
                  copies--;
                }
              });
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      var unused = in.state().readAllBytes();
    }
  }

  @Override
  public long heapBytes() {
    return 32L * COPY_BYTES;
  }

  @Override
  public void sample(SimulatedProcess process) {}

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void copies_takeASmallPartOfTheHeap_whileWritesGoOn() throws IOException {
    NodeProcess at = startWrites(Duration.ofMillis(25));

    for (int round = 0; round < 2; round++) {
      assertFinished(begin(at), Duration.ofSeconds(4));
    }

    assertAllCommitted();
    assertThat(mostCopies).isBetween(3, 7);
    assertThat(copies).isZero();
  }

  @Test
  @Tag("long")
  void copies_keepTheirBound_whenTheirWritingTakesLong() throws IOException {
    NodeProcess at = startWrites(Duration.ofMillis(500));
    writingTime = Duration.ofSeconds(3);

    assertFinished(begin(at), Duration.ofSeconds(40));

    assertAllCommitted();
    assertThat(mostCopies).isBetween(3, 7);
  }

  @Test
  @Tag("long")
  void writes_goOnWithoutFurtherCopies_whenNoSnapshotAdvances() throws IOException {
    NodeProcess at = startWrites(Duration.ofMillis(500));
    Duration usual = writingTime;
    writingTime = Duration.ofSeconds(30);
    var backup = begin(at);
    world.runFor(Duration.ofSeconds(22));

    assertAllCommitted();
    assertThat(mostCopies).isBetween(3, 7);
    writingTime = usual;
    assertFinished(backup, LONG);
  }

  @Test
  @Tag("long")
  void writes_goOn_whenTheBackupHangsWhileOtherSnapshotsAdvance() {
    settings.put("raft-actors.partition.snapshot-after-entries", 10);
    settings.put("raft-actors.partition.snapshot-growth", 0);
    hangingViews = List.of(4, 5);
    var backup = begin(startWrites(Duration.ofMillis(500)));
    world.runFor(Duration.ofSeconds(45));

    assertThat(backup).isNotDone();
    assertThat(begunViews).isGreaterThan(10);
    assertAllCommitted();
  }

  private NodeProcess startWrites(Duration every) {
    world.judgeHeaps(this);
    Site site = new Site(world, new Shape(1, 0, 1_000_000, settings), machine -> null);
    site.onNewMachine(machine -> machine.install(this::start));
    site.addFounders();
    site.machines().forEach(Machine::start);
    assertThat(world.runUntil(() -> !site.serving().isEmpty(), LONG)).isTrue();
    NodeProcess at = site.serving().getFirst().process();
    world.every(every, () -> at.process().execute(this::write));
    world.runFor(Duration.ofMillis(750));
    return at;
  }

  private static CompletableFuture<byte[]> begin(NodeProcess at) {
    return at.process().callBlocking(() -> backupOf(at));
  }

  private void assertFinished(CompletableFuture<byte[]> backup, Duration within)
      throws IOException {
    assertThat(world.runUntil(backup::isDone, within)).isTrue();
    Path file = Files.write(scratch.resolve("backup"), backup.join());
    assertThat(BackupFile.verify(file).parts()).hasSize(PARTITIONS);
  }

  private void assertAllCommitted() {
    writes = false;
    world.runFor(Duration.ofSeconds(1));
    assertThat(results)
        .isNotEmpty()
        .allMatch(it -> it.isDone() && it.join() instanceof ProposalResult.Committed);
  }

  private CompletionStage<Started> start(NodeProcess at) {
    var application = RaftApplication.of(Ledger.CODECS, partition -> new Copying(at.process()));
    client = at.node().client(application);
    return at.node().start(application);
  }

  private void write() {
    for (int key = 0; writes && key < 2 * PARTITIONS; key++) {
      results.add(client.propose("k" + key, "", LONG).toCompletableFuture());
    }
  }

  private static byte[] backupOf(NodeProcess at) {
    try (InputStream stream = at.node().backup(LONG)) {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
