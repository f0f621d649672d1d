package org.raftactors.cluster.internal.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.backup.LendingMessage.Lent;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.PeriodicBackups;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;
import org.slf4j.LoggerFactory;

/** Snapshots that one node lends and another one copies, with the nodes that lend ending. */
class BorrowedSnapshotTest {

  private static final PartitionId PARTITION = new PartitionId(7);
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir private Path directory;

  private ActorTestKit kit;
  private PartitionSettings settings;
  private final List<Bytes> opened = new CopyOnWriteArrayList<>();

  /** A snapshot in memory. */
  private static final class Bytes implements SnapshotStore.Content {

    private final byte[] bytes;
    private volatile boolean closed;

    Bytes(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public long size() {
      return bytes.length;
    }

    @Override
    public int read(long position, ByteBuffer into) {
      int length = (int) Math.min(into.remaining(), bytes.length - position);
      into.put(bytes, (int) position, length);
      return length == 0 ? -1 : length;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  @BeforeEach
  void start() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseString(
                    """
                    raft-actors.partition {
                      read-journal-plugin-id = unused
                      snapshot-directory = "%s"
                      snapshot-chunk-bytes = 1 KiB
                      snapshot-timeout = 600ms
                      snapshot-resend-after = 100ms
                    }
                    """
                        .formatted(directory.resolve("borrower")))
                .withFallback(ConfigFactory.load()));
    settings = PartitionSettings.of(kit.system().settings().config());
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** The bytes of a snapshot with a state of 10,000 bytes. */
  private byte[] snapshot(String cluster, long index) throws IOException {
    return snapshot(cluster, PARTITION, index);
  }

  private byte[] snapshot(String cluster, PartitionId partition, long index) throws IOException {
    ReplicaId one = new ReplicaId(1);
    ReplicaSpec spec = new ReplicaSpec(cluster, partition, one, List.of(one));
    SnapshotBase base =
        new SnapshotBase(new LogPosition(index, 1), Configuration.ofVoters(List.of(one)));
    SnapshotHeader header = new SnapshotHeader(cluster, partition, base, 0, OptionalLong.empty());
    PartitionSettings there =
        PartitionSettings.of(
            ConfigFactory.parseString(
                    "raft-actors.partition.snapshot-directory = \"" + directory + "/lender\"")
                .withFallback(kit.system().settings().config()));
    try (Snapshots snapshots = Snapshots.open(kit.system(), there, spec)) {
      String name = snapshots.write(header, SnapshotView.of(new byte[10_000]), () -> false).name();
      try (SnapshotStore.Content content = Snapshots.openOne(kit.system(), there, spec, name)) {
        return bytes(content);
      }
    }
  }

  private static byte[] bytes(SnapshotStore.Content content) throws IOException {
    ByteBuffer all = ByteBuffer.allocate((int) content.size());
    while (all.hasRemaining() && content.read(all.position(), all) > 0) {
      // Reads on.
    }
    return all.array();
  }

  private ActorRef<LendingMessage> lender(byte[] snapshot) {
    SnapshotSettings own = settings.snapshots();
    return kit.spawn(
        SnapshotLender.create(
            (partition, within) -> {
              Bytes content = new Bytes(snapshot);
              opened.add(content);
              return CompletableFuture.completedStage(content);
            },
            own));
  }

  /** Passes on a number of messages, then none. */
  private ActorRef<LendingMessage> endingAfter(int messages, ActorRef<LendingMessage> lender) {
    AtomicInteger left = new AtomicInteger(messages);
    Behavior<LendingMessage> until =
        Behaviors.receiveMessage(
            message -> {
              if (left.getAndDecrement() > 0) {
                lender.tell(message);
              }
              return Behaviors.same();
            });
    return kit.spawn(until);
  }

  private CompletionStage<SnapshotStore.Content> borrow(
      ActorRef<LendingMessage> from, AtomicBoolean cancelled) {
    return new Borrowing(
            kit.system(), settings.snapshots(), from, "c", PARTITION, LONG, cancelled::get)
        .begin();
  }

  private SnapshotStore.Content search(Map<NodeId, ActorRef<LendingMessage>> nodes) {
    return done(
        new SnapshotSearch(
                ProcessEnvironment.real(),
                PARTITION,
                LONG,
                () -> nodes.keySet().stream().sorted().toList(),
                node -> borrow(Objects.requireNonNull(nodes.get(node)), new AtomicBoolean()),
                () -> false,
                Runnable::run)
            .next());
  }

  private void awaitClosed(int loans) {
    await()
        .atMost(LONG)
        .untilAsserted(() -> assertThat(opened).hasSize(loans).allMatch(content -> content.closed));
  }

  @Test
  void copy_isWholeAndLeavesNoFile() throws Exception {
    byte[] snapshot = snapshot("c", 5);
    try (SnapshotStore.Content copy = done(borrow(lender(snapshot), new AtomicBoolean()))) {
      awaitClosed(1);
      assertThat(bytes(copy)).isEqualTo(snapshot);
      assertThat(NodeDirectory.entries(directory.resolve("borrower"))).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void anotherNode_lendsItsOwn_whenOneEndsInTheMiddle() throws Exception {
    byte[] second = snapshot("c", 6);
    ActorRef<LendingMessage> ending = endingAfter(4, lender(snapshot("c", 5)));
    try (SnapshotStore.Content copy =
        search(Map.of(new NodeId("n1"), ending, new NodeId("n2"), lender(second)))) {
      assertThat(bytes(copy)).isEqualTo(second);
      awaitClosed(2); // also the one that nobody could return
    }
  }

  @Test
  void anotherNode_isAsked_whenASnapshotIsDamagedOrForeign() throws Exception {
    byte[] good = snapshot("c", 5);
    byte[] damaged = good.clone();
    damaged[5_000] ^= 1;
    Map<NodeId, ActorRef<LendingMessage>> nodes =
        Map.of(
            new NodeId("n1"),
            lender(damaged),
            new NodeId("n2"),
            lender(snapshot("other", 5)),
            new NodeId("n3"),
            lender(good));
    try (SnapshotStore.Content copy = search(nodes)) {
      assertThat(bytes(copy)).isEqualTo(good);
    }
  }

  @Test
  void silentNode_isNamedWithTheReason() {
    ActorRef<LendingMessage> silent = kit.spawn(Behaviors.ignore());
    assertThatThrownBy(() -> done(borrow(silent, new AtomicBoolean())))
        .isInstanceOf(CompletionException.class)
        .hasMessageContaining("its release lends no snapshots");
  }

  @Test
  void copying_ends_whenNobodyNeedsIt() throws Exception {
    assertThatThrownBy(() -> done(borrow(lender(snapshot("c", 5)), new AtomicBoolean(true))))
        .hasMessageContaining("nobody needs the snapshot");
    awaitClosed(1);
  }

  /** Its reader would wait for ever. */
  @Test
  void copying_ends_whenTheNodeStops() throws Exception {
    ActorRef<LendingMessage> ending = endingAfter(4, lender(snapshot("c", 5)));
    CompletionStage<SnapshotStore.Content> copy = borrow(ending, new AtomicBoolean());
    awaitOpened();
    kit.shutdownTestKit();
    assertThatThrownBy(() -> done(copy)).hasCauseInstanceOf(IOException.class);
  }

  private void awaitOpened() {
    await().atMost(LONG).until(() -> !opened.isEmpty());
  }

  @Test
  void loans_areBounded() throws Exception {
    ActorRef<LendingMessage> lender = lender(snapshot("c", 5));
    TestProbe<Lent> probe = kit.createTestProbe(Lent.class);
    for (long loan = 0; loan <= SnapshotLender.MOST_LOANS; loan++) {
      lender.tell(new LendingMessage.Borrow(loan, PARTITION, LONG, probe.getRef()));
    }
    List<Lent> answers = probe.receiveSeveralMessages(SnapshotLender.MOST_LOANS + 1);
    assertThat(answers)
        .filteredOn(answer -> answer.problem().contains("others already"))
        .hasSize(1);
    lender.tell(new LendingMessage.Return(0));
    lender.tell(new LendingMessage.Borrow(99, PARTITION, LONG, probe.getRef()));
    assertThat(probe.receiveMessage().sizeBytes()).isPositive();
  }

  @Test
  void backup_fails_whenTheLevelHasRisenUnknownToThisNode() throws IOException {
    NodeBackup backup = overtakenBackup(false);

    assertThatThrownBy(backup.next().toCompletableFuture()::join)
        .hasMessageContaining("level has risen");
  }

  @Test
  void unevenBackup_fails_whenTheLevelRisesBeforeItsEnd() throws IOException {
    NodeBackup backup = overtakenBackup(true);

    assertThat(backup.isEven()).isFalse();
    assertThat(backup.next().toCompletableFuture().join()).isPresent();
    assertThatThrownBy(backup.next().toCompletableFuture()::join)
        .hasMessageContaining("level has risen");
  }

  @Test
  void periodicBackup_isRetriedWithoutAWarning_whenTheLevelHasRisen() throws Exception {
    var logger = (Logger) LoggerFactory.getLogger(PeriodicBackups.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    logger.addAppender(lines);
    var attempts = new AtomicInteger();
    BackupArchive.Source source =
        () -> {
          if (attempts.getAndIncrement() > 0) {
            throw new IOException("another failure");
          }
          return overtakenBackup(false).stream();
        };
    var store = BackupStore.inDirectory(Files.createDirectory(directory.resolve("backups")));
    var archive = new BackupArchive(store, 1, directory);
    PeriodicBackups running =
        ScheduledBackups.start(archive, source, Duration.ofMillis(50), "c", () -> true);
    try (running) {
      await().atMost(LONG).until(() -> attempts.get() > 2);
    } finally {
      running.awaitEnd();
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getLevel().equals(Level.WARN))
        .isNotEmpty()
        .allMatch(line -> line.getFormattedMessage().contains("another failure"));
  }

  /** Its only node runs release 0.8.0, or else it is cut after the level has risen. */
  private NodeBackup overtakenBackup(boolean isOlder) throws IOException {
    NodeRecord record = new NodeRecord("c", 1, Map.of("n1", "s1"), "");
    ClusterMap stale = ClusterMap.initial(record, Roster.parse("nodes", List.of("n1@h1:1")));
    ClusterMap raised = stale.withLevel(FormatLevel.NEWEST);
    var confirmed = new AtomicReference<>(stale);
    byte[] snapshot = snapshot("c", new PartitionId(1), 5);
    var cluster =
        new NodeBackup.Cluster(
            new NodeId("n1"),
            "c",
            () -> stale,
            any -> true,
            any -> isOlder,
            any -> lender(snapshot));
    SnapshotLender.Snapshots own =
        (partition, within) -> {
          confirmed.set(raised);
          return CompletableFuture.completedStage(new Bytes(snapshot));
        };
    return new NodeBackup(
        new SnapshotFetcher(kit.system(), settings.snapshots(), cluster, own, LONG),
        (map, within, cancelled) -> CompletableFuture.completedStage(new Unread(raised)),
        FormatLevel.BASE,
        true,
        () -> CompletableFuture.completedStage(confirmed.get()));
  }

  private record Unread(ClusterMap map) implements SnapshotSet {

    @Override
    public CompletionStage<SnapshotStore.Content> open(PartitionId partition) {
      throw new AssertionError("a backup that is given up needs no snapshot");
    }

    @Override
    public void release() {}
  }
}
