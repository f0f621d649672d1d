package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.write.Written;

/**
 * The configurations in the durable logs of one partition. A configuration is <em>agreed</em> once
 * a majority of its voters has it on their disks. That is so before it is committed, whereas the
 * disks show the commit only with some later write.
 */
final class AgreedLog {

  /** A configuration entry, or the configuration at the base of a log. */
  record Entry(LogPosition position, Configuration members, @Nullable Attachment attachment) {}

  private static final class Copy {
    private final Machine machine;
    private final NavigableMap<Long, Entry> entries = new TreeMap<>();
    private long lastIndex;

    Copy(Machine machine) {
      this.machine = machine;
    }

    boolean holds(Entry entry) {
      long index = entry.position.index();
      return lastIndex >= index
          && entries
              .floorEntry(Math.max(index, entries.firstKey()))
              .getValue()
              .members
              .equals(entry.members);
    }
  }

  private final Map<Long, Copy> copies = new TreeMap<>();
  private final List<Configuration> agreed = new ArrayList<>();
  private @Nullable Entry last;

  /** Takes in a durable write of a replica, and returns the entries that are agreed by it. */
  List<Entry> written(Machine machine, long replica, Written event) {
    if (event.ended()) {
      copies.remove(replica);
      return List.of();
    }
    Copy copy = copies.computeIfAbsent(replica, any -> new Copy(machine));
    LogPosition base = event.base().position();
    copy.entries.headMap(base.index()).clear();
    copy.entries.tailMap(event.previous().index(), false).clear();
    copy.entries.put(base.index(), new Entry(base, event.base().configuration(), null));
    for (LogEntry entry : event.entries()) {
      if (entry.kind() == EntryKind.CONFIGURATION) {
        copy.entries.put(
            entry.index(),
            new Entry(entry.position(), entry.configuration(), Attachment.of(entry)));
      }
    }
    copy.lastIndex = event.lastIndex();
    List<Entry> news = new ArrayList<>();
    for (Entry entry : copy.entries.values()) {
      if (isNew(entry) && isHeldBy(entry.members.voters(), entry)) {
        if (!entry.members.isJoint() || isHeldBy(entry.members.outgoing(), entry)) {
          last = entry;
          agreed.add(entry.members);
          news.add(entry);
        }
      }
    }
    return news;
  }

  private boolean isNew(Entry entry) {
    return last == null
        || (!entry.members.equals(last.members)
            && !last.position.isAtLeastAsUpToDateAs(entry.position));
  }

  private boolean isHeldBy(List<ReplicaId> voters, Entry entry) {
    return 2 * copiesOf(voters).filter(copy -> copy.holds(entry)).count() > voters.size();
  }

  private Stream<Copy> copiesOf(List<ReplicaId> replicas) {
    return replicas.stream().flatMap(each -> Stream.ofNullable(copies.get(each.value())));
  }

  /** Returns the configurations that have been agreed, in their order. */
  List<Configuration> agreed() {
    return agreed;
  }

  /** Returns the last agreed configuration, or null if no majority has begun its log. */
  @Nullable Configuration last() {
    return last == null ? null : last.members;
  }

  boolean hasBegun(long replica) {
    return copies.containsKey(replica);
  }

  List<Machine> machinesOf(List<ReplicaId> replicas) {
    return copiesOf(replicas).map(copy -> copy.machine).toList();
  }

  /** Returns the range generation at the end of the log of a replica that has begun. */
  long generationOf(long replica) {
    return copies.get(replica).entries.lastEntry().getValue().members.fence().generation();
  }

  /** Tells whether any log has a further configuration after the split that began a generation. */
  boolean goesOnAfterSplit(long generation) {
    return copies.values().stream()
        .flatMap(copy -> copy.entries.headMap(copy.entries.lastKey()).values().stream())
        .filter(each -> each.attachment instanceof Attachment.Split)
        .anyMatch(each -> each.members.fence().generation() == generation);
  }
}
