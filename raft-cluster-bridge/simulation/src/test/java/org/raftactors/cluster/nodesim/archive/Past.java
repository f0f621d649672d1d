package org.raftactors.cluster.nodesim.archive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.Change;
import org.raftactors.cluster.nodesim.store.Stored;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * The real times of all writes. A write reaches a disk only after it has begun, and it is applied
 * before anybody sees it. So a point that fits these times also keeps its promise to the clients.
 */
final class Past {

  /** The first application of a command, with the value or the booking that it has made. */
  record Write(long at, long generation, long index, String value) {

    /** The generation of a key grows whenever the key may have changed its partition. */
    boolean isIn(StoredTable.Line owner) {
      long owned = owner.member().generation();
      return generation < owned || (generation == owned && index <= owner.end().index());
    }
  }

  private record Place(String cluster, long partition, LogPosition position) {}

  private record Link(LogPosition previous, LogEntry entry) {}

  private final World world;
  private final Map<ClusterHistory, Map<String, List<Write>>> writes = new HashMap<>();
  private final Map<Place, Long> firstDurable = new HashMap<>();
  private final Map<Place, Link> links = new HashMap<>();

  Past(Site site) {
    this.world = site.world();
    site.part(Clusters.class).onFirstApplication(this::applied);
    site.onNewMachine(
        machine -> machine.device().onDurable(batch -> batch.changes().forEach(this::durable)));
  }

  private void applied(ClusterHistory cluster, ApplyContext context, String key, String value) {
    writesOf(cluster)
        .computeIfAbsent(key, any -> new ArrayList<>())
        .add(new Write(world.now(), context.generation(), context.index(), value));
  }

  private void durable(Change change) {
    String[] id = change.persistenceId().split("\\|", -1);
    if (id.length != 3
        || !id[1].matches("[1-9]\\d*")
        || !(change instanceof Change.Appended appended)) {
      return;
    }
    long partition = Long.parseLong(id[1]);
    for (Stored stored : appended.events()) {
      if (stored.payload() != null) {
        Written event = StoredFormats.event(stored.payload().bytes());
        firstDurable.putIfAbsent(new Place(id[0], partition, event.base().position()), world.now());
        LogPosition previous = event.previous();
        for (LogEntry entry : event.entries()) {
          Place place = new Place(id[0], partition, entry.position());
          firstDurable.putIfAbsent(place, world.now());
          links.putIfAbsent(place, new Link(previous, entry));
          previous = entry.position();
        }
      }
    }
  }

  /** Returns the writes of each key and account of a cluster, in their order. */
  Map<String, List<Write>> writesOf(ClusterHistory cluster) {
    return writes.computeIfAbsent(cluster, any -> new TreeMap<>());
  }

  /** Returns the time at which an entry was first durable on any disk, or the end of time. */
  long firstDurable(String cluster, PartitionId partition, LogPosition position) {
    return firstDurable.getOrDefault(
        new Place(cluster, partition.value(), position), Long.MAX_VALUE);
  }

  /** Returns the entries on the disks after an index and up to a position, if all are known. */
  Optional<List<LogEntry>> entries(
      String cluster, PartitionId partition, long after, LogPosition last) {
    Deque<LogEntry> entries = new ArrayDeque<>();
    for (LogPosition at = last; at.index() > after; ) {
      Link link = links.get(new Place(cluster, partition.value(), at));
      if (link == null) {
        return Optional.empty();
      }
      entries.push(link.entry);
      at = link.previous;
    }
    return Optional.of(List.copyOf(entries));
  }
}
