package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds while this node leads the system partition in one term. It has a thread that may
 * block, and stores nothing locally. After a crash, the next archiver continues from the store.
 *
 * <p>While the store fails, the archiver retries one segment and does nothing else. It then neither
 * pauses nodes nor reads logs, so its holds on the logs expire.
 *
 * <p>A cluster that runs on copies of all disks has the id of its original. Its archiver would join
 * two histories in one chain, so it leaves an archive alone that is ahead of the cluster.
 *
 * <p>A crash during an upload can leave one segment and one base until they are pruned, because the
 * next archiver cannot know that no other archiver uses them.
 */
final class Archiver implements LogCopy.Sink {

  private static final Duration MAP_PATIENCE = Duration.ofSeconds(5);

  /** The time for which a new archiver stores nothing while the archive may be ahead. */
  private static final Duration DOUBT = Duration.ofSeconds(15);

  private static final BackOff RETRIES = BackOff.of(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /** The number of rounds that may pause for longer after the nodes have answered too late. */
  private static final int SLOW_ROUNDS = 6;

  private static final StepBound MOST_SEGMENT_BYTES =
      new StepBound("bytes in a segment of the archive", 32 << 20, 4096);

  /** A segment is in memory twice while it is read back, and {@link LogCopy} needs as much. */
  private static final int PART_OF_SHARE = 4;

  /**
   * A slow round stores its pages after this time. On a narrow link, the copying itself can move
   * the leadership, and each new archiver would otherwise begin with the same entries.
   */
  private static final Duration OLDEST_PAGE = Duration.ofSeconds(5);

  /** The nodes refuse a pause that comes much sooner after the last pause. */
  private static final Duration SPACING = Duration.ofSeconds(1);

  interface StoreCall {
    void run() throws IOException;
  }

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Archiver.class));
  private final Surroundings node;
  private final ProcessEnvironment process;
  private final ArchiveSettings settings;
  private final Monitor monitor;
  private final Archive archive;
  private final PointerWriter pointers;
  private final Tenure tenure;
  private final HeapShare names;
  private final HeapShare.Holding held;
  final Upkeep upkeep;
  final Auditor auditor;
  final Demands demands;
  private final List<Page> pages = new ArrayList<>();
  private Lines lines = new Lines(null);
  private ClusterMap map;
  private Duration answerTime = LogCopy.ANSWER;
  private long pageBytes;
  private long firstPageAt;
  private long instantMillis;
  private @Nullable Table stored;
  private OptionalLong fullAt = OptionalLong.empty();
  private long fullNumber;
  private boolean isPointLost;
  private long pointMillis;
  private long pointNanos;
  private long resumedAt;
  private int slowRoundsLeft;

  /** Describes how the archive is ahead of this cluster. It lasts for the rest of the tenure. */
  private Optional<String> ahead = Optional.empty();

  Archiver(Surroundings node, Archive archive, Tenure tenure) {
    this.node = node;
    this.process = node.process();
    this.settings = node.settings();
    this.monitor = Monitor.get(node.system());
    this.archive = archive;
    this.pointers = new PointerWriter(archive);
    this.tenure = tenure;
    this.upkeep = new Upkeep(node, archive, tenure);
    this.names = MemoryPlan.share(node.system(), HeapUse.ARCHIVE_NAMES);
    this.held = MemoryPlan.share(node.system(), HeapUse.ARCHIVE_PAGES).hold();
    this.auditor = new Auditor(archive, tenure, settings, names);
    this.demands = new Demands(process.secureRandom().nextLong() | 1);
    this.map = node.state().map();
  }

  void run() throws InterruptedException {
    try (var listed = names.hold()) {
      retry(() -> resume(Inventory.ofNode(archive, listed)));
    }
    try (held) {
      runRounds();
    }
  }

  private void runRounds() throws InterruptedException {
    resumedAt = process.nanoTime();
    while (!tenure.isOver() && ahead.isEmpty()) {
      Layout before = Layout.of(node.state().map());
      Duration limit = settings.pauseLimit(slowRoundsLeft > 0);
      demands.beginRound();
      Pausing.Result paused =
          node.join(
              new Pausing(node.system(), limit, node.isAnyStopping(), Optional.empty())
                  .run(node.agents()));
      Optional<String> obstacle = archive(before, paused);
      slowRoundsLeft = Math.max(0, slowRoundsLeft - 1);
      if (obstacle.isPresent() && lines.find(paused.cut()::cameTooLate).isPresent()) {
        slowRoundsLeft = SLOW_ROUNDS;
        if (limit.compareTo(settings.pauseLimit(true)) < 0) {
          continue; // The round is retried at once, so that the points have no gap.
        }
        obstacle = Optional.of(tooSlow(limit) + ", and " + obstacle.get());
      }
      if (!tenure.isOver()) {
        monitor.count(
            obstacle.isEmpty() ? Counter.ARCHIVE_POINTS : Counter.ARCHIVE_ROUNDS_WITHOUT_POINT);
        long took = Math.max(0, process.nanoTime() - paused.nanos());
        monitor.histogram(Distribution.ARCHIVE_ROUND).record(took);
        tell(obstacle.orElse(""));
        if (obstacle.isEmpty()) {
          demands.storedPoint(pointMillis, lines.demandedBase().isEmpty());
        }
        tenure.sleep(SPACING.minusNanos(took));
        tenure.sleep(
            settings.every().minusNanos(Math.max(took, SPACING.toNanos())), demands::isUrgent);
      }
    }
    while (!tenure.isOver()) {
      log.warn("the log archive stands still, because {}", ahead.orElseThrow());
      tell(ahead.orElseThrow());
      tenure.sleep(settings.every());
    }
  }

  private static String tooSlow(Duration limit) {
    return "the nodes are overloaded or too far apart to answer within a pause of %d ms"
        .formatted(limit.toMillis());
  }

  private void standDown(String evidence) {
    upkeep.mayPrune(false);
    ahead =
        Optional.of(
            "the store %s has %s. If the nodes run on older or cloned copies of their disks, give the archive a new place"
                .formatted(archive.store(), evidence));
  }

  private void resume(Inventory inventory) throws IOException {
    Optional<Pointer> pointer = Pointer.read(archive);
    Listing listing = Listing.newest(inventory);
    List<SegmentName> chain = listing.chain();
    SegmentName head = chain.isEmpty() ? null : chain.get(chain.size() - 1);
    if (head != null && head.stamp().term() > tenure.term()) {
      standDown(
          "segments of term %d, but p0 is in term %d"
              .formatted(head.stamp().term(), tenure.term()));
      return;
    }
    String loss =
        pointer.isPresent() && pointer.get().isAfter(head) ? pointer.get().loss(archive) : "";
    Table newest = listing.newestTable().orElse(null);
    stored = newest;
    lines = new Lines(newest);
    if (head != null && (newest == null || !newest.name().equals(head))) {
      lines.lose("the store has lost a segment before " + head, process.currentTimeMillis());
    } else if (!loss.isEmpty()) {
      lines.lose(loss, process.currentTimeMillis());
    }
    if (newest != null) {
      auditor.begin(inventory, newest);
      for (SegmentName each : chain.subList(0, chain.indexOf(newest.name()) + 1)) {
        pointMillis = each.isPoint() ? each.millis() : pointMillis;
      }
      long age = Math.max(0, process.currentTimeMillis() - pointMillis);
      pointNanos = process.nanoTime() - TimeUnit.MILLISECONDS.toNanos(age);
    }
  }

  /** Copies and stores a round. Returns the reason why it is no restore point, if there is one. */
  private Optional<String> archive(Layout before, Pausing.Result paused)
      throws InterruptedException {
    // An outdated map could lack a partition, whose line would then end for good.
    Optional<ClusterMap> confirmed = node.attempt(node.changes().latest(MAP_PATIENCE));
    if (confirmed.isEmpty()) {
      return Optional.of("the system partition p0 cannot confirm the list of partitions");
    }
    map = confirmed.get();
    instantMillis = paused.millis();
    Layout after = Layout.of(map);
    lines.follow(after);
    long dueMillis = instantMillis - settings.baseEvery().toMillis();
    for (MappedNode each : map.nodes()) {
      Set<PartitionId> failed = node.state().presence().damaged(each.id());
      lines.noteFailures(each.id(), failed, nextStamp().number(), dueMillis);
    }
    Optional<Line> disowned = lines.find(paused.cut()::disowns);
    if (disowned.isPresent()) {
      standDown("entries of %s that this cluster has never had".formatted(disowned.get().id()));
      return ahead;
    } else if (paused.nanos() - resumedAt < DOUBT.toNanos()
        && fullAt.isEmpty()
        && lines.find(paused.cut()::endsBefore).isPresent()) {
      return Optional.of("a partition has no running replica with all its archived entries");
    }
    upkeep.mayPrune(true);
    auditor.take().ifPresent(this::apply);
    upkeep
        .takeEndedLoss()
        .map(id -> "the store has lost a base that the points before the end of " + id + " need")
        .ifPresent(loss -> lines.lose(loss, instantMillis));
    LogCopy copy = new LogCopy(node, lines, this, answerTime);
    copy.run(map, paused.cut(), tenure);
    lines.nameBases(nextStamp().number(), dueMillis);
    Optional<String> obstacle =
        lines
            .missingBase()
            .or(() -> paused.cut().objection(before, after, id -> lines.get(id).end()))
            .or(copy::missingDigest);
    answerTime = copy.nextAnswerTime(obstacle.isEmpty());
    if (obstacle.isEmpty() || lines.differsFrom(stored)) {
      store(obstacle.isEmpty());
    }
    if (obstacle.isEmpty() && !tenure.isOver()) {
      pointMillis = paused.millis();
      pointNanos = paused.nanos();
      isPointLost = false;
    }
    if (demands.beginBases()) {
      lines.demandBases();
    }
    upkeep.want(lines.askForBases(nextStamp(), settings.baseEvery(), instantMillis), stored);
    return obstacle;
  }

  private void apply(Auditor.Audit audit) {
    boolean hasLost = lines.audit(audit.lostBases(), audit.unbrokenFrom(), instantMillis);
    if (!audit.hasFullSegment() && fullNumber < audit.unbrokenFrom()) {
      hasLost = true;
      lines.lose("the store has lost one of its latest segments", instantMillis);
      fullAt = OptionalLong.empty();
    }
    if (hasLost) {
      isPointLost = true;
      log.warn(
          "the log archive has a gap, and replaces what is lost: {}",
          lines.recentGap(instantMillis));
    }
  }

  @Override
  public void add(Page page, List<LogEntry> entries, SnapshotBase end) throws InterruptedException {
    lines.copied(page.partition(), entries, end, nextStamp().number(), instantMillis);
    long now = process.nanoTime();
    firstPageAt = pages.isEmpty() ? now : firstPageAt;
    pages.add(page);
    pageBytes += page.bytes().length;
    held.set(PART_OF_SHARE * pageBytes);
    if (pageBytes >= Math.min(MOST_SEGMENT_BYTES.get(), held.room() / PART_OF_SHARE)
        || now - firstPageAt >= OLDEST_PAGE.toNanos()) {
      store(false);
    }
  }

  @Override
  public void skip(PartitionId partition, SnapshotBase to) {
    lines.skip(partition, to, instantMillis);
  }

  private Stamp nextStamp() {
    return new Stamp(tenure.term(), stored == null ? 1 : stored.name().number() + 1);
  }

  /** Stores the next segment, unless the tenure ends first. */
  private void store(boolean isPoint) throws InterruptedException {
    Table previous = stored;
    boolean isFull =
        previous == null
            || fullAt.isEmpty()
            || process.nanoTime() - fullAt.getAsLong() >= settings.upkeepEvery().toNanos()
            || lines.lacksLineOf(previous);
    Supplier<Segment> fresh =
        () -> {
          int id = process.secureRandom().nextInt();
          int previousId = previous == null ? 0 : previous.name().id();
          var name = new SegmentName(nextStamp(), instantMillis, id, previousId, isFull, isPoint);
          Table table = lines.table(name, map).ofEvenCluster(node.state().isEven());
          return new Segment(table.changesSince(previous), pages);
        };
    SegmentUpload upload = new SegmentUpload(archive);
    retry(
        () -> {
          SegmentName name =
              upload.attempt(fresh, bytes -> monitor.count(Counter.ARCHIVE_BYTES, bytes));
          stored = lines.table(name, map);
          fullNumber = isFull ? name.number() : fullNumber;
          fullAt = isFull ? OptionalLong.of(process.nanoTime()) : fullAt;
        });
    if (stored != null && !tenure.isOver()) {
      pointAt(stored.name(), stored.gapMillis());
    }
    pages.clear();
    pageBytes = 0;
    held.set(0);
  }

  /** A store that refuses the pointer, such as one that allows no deletion, still gets points. */
  private void pointAt(SegmentName name, long gapMillis) {
    try {
      var pointer = new Pointer(name, name.isPoint() ? name.millis() : pointMillis);
      pointers.offer(pointer, gapMillis, demands.isUrgent());
    } catch (IOException | RuntimeException e) {
      log.warn("the log archive cannot note its newest segment: {}", Problems.describe(e));
    }
  }

  private void retry(StoreCall call) throws InterruptedException {
    for (BackOff pause = RETRIES; !tenure.isOver(); pause = pause.doubled()) {
      try {
        call.run();
        upkeep.storeWorks(true);
        return;
      } catch (IOException | RuntimeException e) {
        String problem = "the store " + archive.store() + " fails: " + Problems.describe(e);
        log.warn("the log archive stands still, because {}", problem);
        upkeep.storeWorks(false);
        tell(problem);
        tenure.sleep(pause.duration());
      }
    }
  }

  private void tell(String obstacle) {
    long millis = process.currentTimeMillis();
    var news =
        new ArchiveMessage.News(
            tenure.term(),
            stored == null ? "" : stored.name().toString(),
            pointMillis,
            TimeUnit.NANOSECONDS.toMillis(process.nanoTime() - pointNanos),
            obstacle,
            ahead
                .or(
                    () ->
                        Optional.of("its newest point cannot be restored, and " + obstacle)
                            .filter(any -> isPointLost))
                .or(auditor::overdue)
                .or(() -> lines.overdueBase(settings.baseEvery(), millis))
                .or(upkeep::overduePruning)
                .orElse(""),
            lines.recentGap(millis));
    node.agents().forEach(agent -> agent.tell(news));
    demands.waitsFor(
        obstacle.isEmpty()
            ? lines.demandedBase().orElse("the next round has not ended")
            : obstacle);
  }
}
