package org.raftactors.cluster.internal.operations.reshape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.cluster.internal.operations.backup.LendingMessage;
import org.raftactors.cluster.internal.operations.backup.Loan;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;

class SourceCopierTest {

  private static final PartitionId SOURCE = new PartitionId(7);
  private static final Fence SEAL = new Fence(4, true);
  private static final StagedCopy COPY =
      new StagedCopy(3, new MergeSource(SOURCE, 4), new PartitionId(2), 5);
  private static final long PIECE = 1024;

  private static final ActorTestKit kit = ActorTestKit.create();

  @TempDir private Path directory;

  private PartitionSettings settings;
  private StagedFiles files;
  private SourceCopier copier;

  /** Positions that the last lender was asked for. */
  private final List<Long> fetched = new CopyOnWriteArrayList<>();

  @BeforeEach
  void prepare() {
    settings = settings("1 KiB");
    files = new StagedFiles(ProcessEnvironment.real(), settings.snapshots(), "s1");
    copier = new SourceCopier(kit.system(), settings.snapshots(), files, () -> "c");
  }

  private PartitionSettings settings(String chunk) {
    String config =
        """
        raft-actors.partition { read-journal-plugin-id = unused, snapshot-chunk-bytes = %s }
        raft-actors.partition.snapshot-directory = "%s"
        """
            .formatted(chunk, directory);
    return PartitionSettings.of(
        ConfigFactory.parseString(config).withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  private SnapshotLender.Snapshots snapshot(String cluster, Fence fence, long index) {
    return snapshot(cluster, fence, index, 10_000);
  }

  private SnapshotLender.Snapshots snapshot(String cluster, Fence fence, long index, int bytes) {
    List<ReplicaId> one = List.of(new ReplicaId(1));
    ReplicaSpec spec = new ReplicaSpec(cluster, SOURCE, one.get(0), one);
    SnapshotBase base =
        new SnapshotBase(
            new LogPosition(index, 1), new Configuration(one, List.of(), List.of(), 1, fence));
    SnapshotHeader header = new SnapshotHeader(cluster, SOURCE, base, 0, OptionalLong.empty());
    return (partition, within) -> {
      try (Snapshots store = Snapshots.open(kit.system(), settings, spec)) {
        String name = store.write(header, SnapshotView.of(new byte[bytes]), () -> false).name();
        return CompletableFuture.completedStage(
            Snapshots.openOne(kit.system(), settings, spec, name));
      } catch (IOException e) {
        return CompletableFuture.failedStage(e);
      }
    };
  }

  /** Copies from a lender whose loan ends at a position. */
  private SnapshotHeader copy(long index, long upTo) {
    ActorRef<LendingMessage> lender =
        kit.spawn(SnapshotLender.create(snapshot("c", SEAL, index), settings.snapshots()));
    fetched.clear();
    Behavior<LendingMessage> between =
        Behaviors.receiveMessage(
            message -> {
              if (message instanceof LendingMessage.Fetch fetch) {
                fetched.add(fetch.position());
                if (fetch.position() >= upTo) {
                  lender.tell(new LendingMessage.Return(fetch.loan()));
                }
              }
              lender.tell(message);
              return Behaviors.same();
            });
    return done(copier.from(COPY, kit.spawn(between)).begin());
  }

  private void breakOffAfterThreePieces() {
    assertThatThrownBy(() -> copy(9, 3 * PIECE)).hasMessageContaining("the loan has ended");
  }

  private List<String> names() throws IOException {
    return NodeDirectory.entries(directory.resolve("staged-s1"));
  }

  private void damage() throws IOException {
    Path file = directory.resolve("staged-s1").resolve(names().get(0));
    byte[] bytes = Files.readAllBytes(file);
    bytes[2_000] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void copy_goesOn_whereItBrokeOff() throws IOException {
    breakOffAfterThreePieces();
    assertThat(files.open(COPY.source())).isEmpty();

    SnapshotHeader header = copy(9, Long.MAX_VALUE);

    assertThat(fetched).startsWith(3 * PIECE);
    assertThat(done(copier.verify(COPY))).contains(header);
    assertThat(names()).containsExactly("3-p7-g4-into-p2-g5.snapshot");
  }

  @Test
  void copy_beginsAnew_fromAnotherSnapshotOfTheSameSeal() throws IOException {
    breakOffAfterThreePieces();
    assertThat(copy(10, Long.MAX_VALUE).base().position().index()).isEqualTo(10);
    assertThat(fetched).startsWith(0L);
    assertThat(names()).hasSize(1);
  }

  @Test
  void damagedDraftsAndCopies_areDeleted() throws IOException {
    breakOffAfterThreePieces();
    damage();
    assertThatThrownBy(() -> copy(9, Long.MAX_VALUE)).hasMessageContaining("checksum");
    assertThat(names()).isEmpty();

    done(copier.fromHere(COPY, snapshot("c", SEAL, 9)));
    damage();
    assertThatThrownBy(() -> done(copier.verify(COPY))).hasMessageContaining("checksum");
    assertThat(done(copier.verify(COPY))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"c, 2, true", "c, 4, false", "other, 4, true"})
  void snapshot_isRefused_unlessItIsOfThisSeal(String cluster, long generation, boolean sealed)
      throws IOException {
    SnapshotLender.Snapshots other = snapshot(cluster, new Fence(generation, sealed), 9);
    assertThatThrownBy(() -> done(copier.fromHere(COPY, other)))
        .hasMessageContaining("must be of p7 as sealed in generation 4 of cluster c");
    assertThat(names()).isEmpty();
  }

  @Test
  void draft_isDeleted_onceNobodyNeedsIt() throws IOException {
    breakOffAfterThreePieces();
    assertThat(files.retain(COPY::equals)).isTrue();
    assertThat(files.retain(copy -> false)).isFalse();
    assertThat(names()).isEmpty();
  }

  /** The bound holds however slow the machine is: time that has passed counts as reserved. */
  @Test
  void copy_reservesItsBytesAtTheRateOfSending_unlessItIsMadeOnOneNode() throws IOException {
    ActorTestKit slow =
        ActorTestKit.create(
            ConfigFactory.parseString("raft-actors.snapshots.send-bytes-per-second = 64 KiB")
                .withFallback(ConfigFactory.load()));
    try {
      SnapshotLimits limits = SnapshotLimits.get(slow.system());
      SnapshotSettings whole = settings("128 KiB").snapshots();
      SourceCopier throttled = new SourceCopier(slow.system(), whole, files, () -> "c");
      SnapshotLender.Snapshots source = snapshot("c", SEAL, 9, 120 << 10);
      done(throttled.fromHere(COPY, source));
      assertThat(limits.reserveLending(0, System.nanoTime())).isZero();
      files.retain(copy -> false);

      ActorRef<LendingMessage> lender = slow.spawn(SnapshotLender.create(source, whole));
      long begun = System.nanoTime();
      done(throttled.from(COPY, lender).begin());
      long reserved = limits.reserveLending(0, System.nanoTime()) + System.nanoTime() - begun;
      // A fifth of a second's bytes may go at once.
      assertThat(Duration.ofNanos(reserved)).isGreaterThan(Duration.ofMillis(120_000 / 64 - 200));
    } finally {
      slow.shutdownTestKit();
    }
  }

  @Test
  void abortedCopy_ends_withoutAnAnswerOfItsLender() {
    Loan<SnapshotHeader> loan = copier.from(COPY, kit.spawn(Behaviors.ignore()));
    CompletionStage<SnapshotHeader> result = loan.begin();
    loan.abort("it is not heard");
    assertThatThrownBy(() -> done(result)).hasMessageContaining("it is not heard");
  }
}
