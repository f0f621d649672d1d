package org.raftactors.internal.offline.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;

/**
 * The part of a stopped replica from which its state can be built: the newest good snapshot, and
 * all readable entries behind it, committed or not. Each byte of it has been checked. It ends
 * before the entry of a merge, since the absorbed state is not in the log.
 */
public final class UsableLog {

  private final ReplicaData replica;
  private final Optional<SnapshotInfo> snapshot;
  private final List<LogEntry> fenceChanges = new ArrayList<>();
  private Optional<Span> firstRange = Optional.empty();
  private boolean endsBeforeMerge;
  private LogPosition last;
  private long lastMillis;
  private String damage;

  private UsableLog(ReplicaData replica, Optional<SnapshotInfo> snapshot) {
    this.replica = replica;
    this.snapshot = snapshot;
    this.last = start();
    this.lastMillis = snapshot.map(each -> each.header().timestampMillis()).orElse(0L);
    this.damage = replica.damage().map(Finding::toString).orElse("");
  }

  /**
   * Reads a replica.
   *
   * @param replica one that was not removed
   * @param withinLog false if a snapshot will do that the log does not reach
   * @return its usable part, which may be empty
   * @throws IOException if files cannot be read for another reason than damage
   */
  public static UsableLog of(ReplicaData replica, boolean withinLog) throws IOException {
    TermRanges terms = replica.log().state().terms();
    Optional<SnapshotInfo> newest = Optional.empty();
    for (SnapshotInfo each : replica.snapshots()) {
      if (newest.isEmpty()
          && (!withinLog || terms.contains(each.position()))
          && replica.isIntact(each)) {
        newest = Optional.of(each);
      }
    }
    UsableLog log = new UsableLog(replica, newest);
    if (newest.isPresent() && !log.firstFence().equals(Fence.INITIAL)) {
      log.firstRange = replica.range(newest.get());
    }
    if (log.start().index() < replica.base().index()) {
      log.damage =
          "its log begins after index "
              + replica.base().index()
              + ", and no good snapshot reaches that far";
    } else if (terms.contains(log.start())) {
      log.readToEnd();
    }
    replica
        .outvoted()
        .ifPresent(
            verdict -> log.damage = log.damage.isEmpty() ? verdict : verdict + "; " + log.damage);
    return log;
  }

  private void readToEnd() throws IOException {
    try {
      replica.entries(start().index() + 1, replica.last().index(), this::take);
    } catch (UnreadableDataException e) {
      damage = e.damageOrThrow().toString();
    }
  }

  private void take(LogEntry entry) {
    if (endsBeforeMerge) {
      return;
    } else if (Attachment.of(entry) instanceof Attachment.Absorb absorb) {
      endsBeforeMerge = true;
      damage =
          "it has no snapshot behind the merge of p%d at index %d"
              .formatted(absorb.source(), entry.index());
      return;
    } else if (entry.kind() == EntryKind.CONFIGURATION
        && !entry.configuration().fence().equals(lastFence())) {
      fenceChanges.add(entry);
    }
    last = entry.position();
    lastMillis = Math.max(lastMillis, entry.timestampMillis());
  }

  /** {@return the range before the first entry; empty if no split or merge had changed it} */
  public Optional<Span> firstRange() {
    return firstRange;
  }

  /** {@return the fence before the first entry} */
  public Fence firstFence() {
    return snapshot.map(each -> each.header().base().configuration().fence()).orElse(Fence.INITIAL);
  }

  /** {@return the entries that split, seal or reopen the partition, in order} */
  public List<LogEntry> fenceChanges() {
    return List.copyOf(fenceChanges);
  }

  Fence lastFence() {
    return fenceChanges.isEmpty()
        ? firstFence()
        : fenceChanges.get(fenceChanges.size() - 1).configuration().fence();
  }

  /** {@return the whole replica} */
  public ReplicaData replica() {
    return replica;
  }

  /** {@return the last entry that can be used; zero if none can} */
  public LogPosition last() {
    return last;
  }

  /** {@return the time of that entry} */
  public long lastMillis() {
    return lastMillis;
  }

  /** {@return the highest usable index that is known to be committed} */
  public long commitIndex() {
    return Math.max(start().index(), Math.min(replica.commitIndex(), last.index()));
  }

  /** {@return the reason why the replica had more, or cannot serve; empty if it is sound} */
  public String damage() {
    return damage;
  }

  /**
   * {@return each set of voters that may have counted since the known commit, both of a joint
   * configuration}
   */
  public List<List<ReplicaId>> voters() {
    Configurations all = replica.log().state().configurations();
    long committed = replica.commitIndex();
    List<Configuration> open = new ArrayList<>(List.of(all.at(committed)));
    Arrays.stream(all.indexesAboveBase())
        .filter(index -> index > committed)
        .forEach(index -> open.add(all.at(index)));
    snapshot
        .filter(each -> each.position().index() > committed)
        .ifPresent(each -> open.add(each.header().base().configuration()));
    return open.stream()
        .flatMap(each -> Stream.of(each.voters(), each.outgoing()))
        .filter(set -> !set.isEmpty())
        .distinct()
        .toList();
  }

  Optional<SnapshotInfo> snapshot() {
    return snapshot;
  }

  /** Returns the position before the first entry. */
  LogPosition start() {
    return snapshot.map(SnapshotInfo::position).orElse(LogPosition.ZERO);
  }
}
