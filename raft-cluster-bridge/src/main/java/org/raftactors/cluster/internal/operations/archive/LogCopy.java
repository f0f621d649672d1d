package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.CopiedLog;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.archive.PointDigest;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Copies the logs of one round up to their targets, on the archiver's thread. It asks only for
 * partitions whose target has moved, so an idle partition costs nothing.
 *
 * <p>The partitions take turns, a page at a time, so that each keeps the hold on its log. A replica
 * on this node is asked first. If a replica cannot go on, the next one is asked. A partition is
 * left for the next round after five seconds without progress. So is a node that does not answer in
 * time, because its page may still be on a narrow link.
 *
 * <p>Other nodes are read at a {@link Pace}, so a large entry may come in parts. The pages of a
 * wave are finished before the next partitions get their turn, which bounds the unfinished pages.
 *
 * <p>At the target, further replicas are asked for the digest of their writes until a majority
 * agrees. Otherwise one replica with a wrong state could make a true restore fail.
 */
final class LogCopy {

  /** The most pages that are on their way. */
  private static final StepBound WINDOW = new StepBound("pages in a wave of the archive", 8, 1);

  /** The part of the share for those pages. A replica on this node holds its page twice. */
  private static final int PART_OF_SHARE = 4;

  /** The time for an answer, unless pages have recently taken longer. */
  static final Duration ANSWER = Duration.ofSeconds(2);

  private static final Duration LONGEST_ANSWER = Duration.ofSeconds(32);
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration DIGEST_PATIENCE = Duration.ofMillis(500);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Takes what the replicas give. */
  interface Sink {
    void add(Page page, List<LogEntry> entries, SnapshotBase end) throws InterruptedException;

    void skip(PartitionId partition, SnapshotBase to);
  }

  private final Surroundings node;
  private final ProcessEnvironment process;
  private final Lines lines;
  private final Sink sink;
  private final Duration answerTime;
  private final int window;
  private final Pace pace = new Pace();
  private final AtomicLong slowestAnswerNanos = new AtomicLong();

  /** Nodes that have not answered in this round. */
  private final Set<NodeId> silent = new HashSet<>();

  private final SortedSet<PartitionId> withoutDigest = new TreeSet<>();

  LogCopy(Surroundings node, Lines lines, Sink sink, Duration answerTime) {
    this.node = node;
    this.process = node.process();
    this.lines = lines;
    this.sink = sink;
    this.answerTime = answerTime;
    long entry =
        node.system().settings().config().getBytes("raft-actors.partition.max-entry-bytes");
    long room = MemoryPlan.share(node.system(), HeapUse.ARCHIVE_PAGES).limit() / PART_OF_SHARE;
    this.window = (int) Math.max(1, Math.min(WINDOW.get(), room / entry));
  }

  /** Returns the time for an answer in the next round, which grows until the pages arrive. */
  Duration nextAnswerTime(boolean gavePoint) {
    long nanos =
        gavePoint
            ? 2 * slowestAnswerNanos.get()
            : answerTime.toNanos() * (silent.isEmpty() ? 1 : 2);
    return Duration.ofNanos(Math.max(ANSWER.toNanos(), Math.min(nanos, LONGEST_ANSWER.toNanos())));
  }

  /** Describes a partition whose replicas should have given a digest, if there is one. */
  Optional<String> missingDigest() {
    return withoutDigest.stream()
        .findFirst()
        .map(id -> "no replica of " + id + " has kept the digest of its writes");
  }

  void run(ClusterMap map, Cut cut, Tenure tenure) throws InterruptedException {
    List<Reader> readers = new ArrayList<>();
    for (MappedPartition partition : map.partitions().all()) {
      if (!partition.isRetired()) {
        readers.add(new Reader(map, partition, cut));
      }
    }
    readers.removeIf(Reader::isDone);
    while (!readers.isEmpty() && !tenure.isOver()) {
      for (int from = 0; from < readers.size(); from += window) {
        List<Reader> wave = readers.subList(from, Math.min(readers.size(), from + window));
        while (!wave.isEmpty() && !tenure.isOver()) {
          read(wave);
          wave = wave.stream().filter(Reader::isWithinAPage).toList();
        }
      }
      readers.removeIf(Reader::isDone);
      if (!readers.isEmpty() && readers.stream().allMatch(Reader::hasAskedAll)) {
        process.sleep(PAUSE);
      }
    }
  }

  private void read(List<Reader> wave) throws InterruptedException {
    int share =
        pace.allowance() / (int) Math.max(1, wave.stream().filter(Reader::isRemote).count());
    List<CompletionStage<CopiedLog>> answers = wave.stream().map(each -> each.ask(share)).toList();
    for (int i = 0; i < wave.size(); i++) {
      wave.get(i).take(node.attempt(answers.get(i)));
    }
    pace.endWave();
  }

  private final class Reader {
    private final ClusterMap map;
    private final MappedPartition partition;
    private final LogPosition target;
    private final List<MappedReplica> replicas;
    private final Map<ReplicaId, SnapshotBase> gaps = new LinkedHashMap<>();
    private final Map<ReplicaId, CopiedLog.Writes> writes = new LinkedHashMap<>();
    private boolean hasAgreedDigest;

    /** The page of one large entry, while only some of its parts have arrived. */
    private @Nullable ByteBuffer unfinished;

    private int turn;
    private int failures;
    private long failingSince;

    Reader(ClusterMap map, MappedPartition partition, Cut cut) {
      this.map = map;
      this.partition = partition;
      this.target = cut.target(partition.id());
      this.replicas =
          partition.replicas().stream()
              .filter(each -> cut.replicas(partition.id()).contains(each.id()))
              .sorted(Comparator.comparing(each -> !node.isSelf(each.node())))
              .toList();
      this.hasAgreedDigest = after().equals(target) && lines.get(partition.id()).writes() != null;
    }

    private MappedReplica replica() {
      return replicas.get(turn % replicas.size());
    }

    private LogPosition after() {
      return lines.get(partition.id()).end().position();
    }

    boolean isRemote() {
      return !node.isSelf(replica().node());
    }

    boolean isWithinAPage() {
      return unfinished != null;
    }

    CompletionStage<CopiedLog> ask(int share) {
      if (silent.contains(replica().node())) {
        return CompletableFuture.completedStage(CopiedLog.NOT_NOW);
      }
      LogPosition after = after();
      int offset = unfinished == null ? 0 : unfinished.position();
      long upTo = unfinished == null ? target.index() : after.index() + 1;
      boolean isRemote = isRemote();
      int maxBytes = isRemote ? share : Integer.MAX_VALUE;
      long began = process.nanoTime();
      return DirectAsk.<RaftPartition.Command, CopiedLog>stage(
              node.addresses()
                  .replica(
                      Objects.requireNonNull(map.node(replica().node())),
                      partition,
                      replica().id()),
              replyTo -> new CopyLog(after.index(), after.term(), upTo, offset, maxBytes, replyTo),
              answerTime,
              node.system())
          .thenApply(
              page -> {
                long took = process.nanoTime() - began;
                slowestAnswerNanos.accumulateAndGet(took, Math::max);
                if (isRemote) {
                  pace.answered(page.entries().length, took);
                }
                return page;
              });
    }

    void take(Optional<CopiedLog> answer) throws InterruptedException {
      CopiedLog copied = answer.orElse(CopiedLog.NOT_NOW);
      if (unfinished == null) { // The request for a further part does not name the target.
        copied.writes().ifPresent(known -> writes.put(replica().id(), known));
      }
      if (answer.isEmpty()) {
        silent.add(replica().node());
      } else if (copied.outcome() == CopiedLog.Outcome.GAP && !hasReachedTarget()) {
        gaps.put(replica().id(), copied.end());
      } else if (copied.outcome() == CopiedLog.Outcome.READ && add(copied)) {
        failures = 0;
        gaps.clear();
        if (!hasReachedTarget()) {
          return;
        }
      }
      if (after().equals(target)) {
        chooseDigest();
      }
      unfinished = null;
      failingSince = failures++ == 0 ? process.nanoTime() : failingSince;
      turn++;
      // A replica that cannot answer now may still have the entries, so it gets its time.
      if (gaps.size() == replicas.size() || (!gaps.isEmpty() && isOutOfPatience())) {
        sink.skip(partition.id(), gaps.values().iterator().next());
        failures = 0;
        gaps.clear();
      }
    }

    private void chooseDigest() {
      List<PointDigest> given =
          writes.values().stream().flatMap(each -> each.digest().stream()).toList();
      if (!given.isEmpty()) {
        PointDigest most =
            Collections.max(
                given, Comparator.comparing(each -> Collections.frequency(given, each)));
        hasAgreedDigest =
            most.equals(PointDigest.NONE)
                || 2 * Collections.frequency(given, most) > replicas.size();
        lines.put(lines.get(partition.id()).with(most));
        withoutDigest.remove(partition.id());
      } else if (writes.values().stream().anyMatch(CopiedLog.Writes::isApplied)) {
        withoutDigest.add(partition.id());
      }
    }

    private boolean wantsDigest() {
      boolean mayCome =
          !writes.values().stream().allMatch(CopiedLog.Writes::isApplied)
              && process.nanoTime() - failingSince < DIGEST_PATIENCE.toNanos();
      return target.index() > 0
          && after().equals(target)
          && !hasAgreedDigest
          && (!hasAskedAll() || mayCome);
    }

    @SuppressWarnings("ByteBufferBackingArray") // It is allocated here.
    private boolean add(CopiedLog copied) throws InterruptedException {
      byte[] bytes = copied.entries();
      if (bytes.length < copied.pageBytes()) {
        ByteBuffer parts =
            unfinished == null ? ByteBuffer.allocate(copied.pageBytes()) : unfinished;
        unfinished = parts.put(bytes).hasRemaining() ? parts : null;
        if (unfinished != null) {
          return true;
        }
        bytes = parts.array();
      }
      Page page = new Page(partition.id(), after(), bytes);
      try {
        sink.add(page, page.entries(), copied.end());
        return true;
      } catch (IOException damagedOnItsWay) {
        return false;
      }
    }

    boolean hasAskedAll() {
      return failures >= replicas.size();
    }

    private boolean isOutOfPatience() {
      return hasAskedAll() && process.nanoTime() - failingSince >= PATIENCE.toNanos();
    }

    /** An entry of a later term shows that the target will never be committed. */
    private boolean hasReachedTarget() {
      return after().index() >= target.index() || after().term() > target.term();
    }

    boolean isDone() {
      return replicas.isEmpty() || (hasReachedTarget() && !wantsDigest()) || isOutOfPatience();
    }
  }
}
