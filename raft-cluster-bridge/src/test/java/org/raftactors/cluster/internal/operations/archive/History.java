package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;

/** Writes the segments and bases of an archiver by hand, with a round every ten seconds. */
final class History {

  static final PartitionId P1 = new PartitionId(1);
  static final PartitionId P2 = new PartitionId(2);

  private static final ClusterMap MAP =
      RecoveredMap.assumed(new NodeRecord("c", 1, Map.of("a", "s"), ""));

  final MemoryStore store;
  final Archive archive;
  final Lines lines;
  final List<SegmentName> written = new ArrayList<>();
  private final long term;
  private final List<Page> pages = new ArrayList<>();
  private @Nullable Table stored;
  private int ids;

  History() {
    this(new MemoryStore(), 1, null);
    layout(P1, P2);
  }

  /** Continues from a table, as a new archiver does. */
  History(MemoryStore store, long term, @Nullable Table stored) {
    this.store = store;
    this.archive = new Archive(store, "c");
    this.term = term;
    this.stored = stored;
    this.lines = new Lines(stored);
  }

  void layout(PartitionId... partitions) {
    List<Layout.Place> places =
        Stream.of(partitions)
            .map(
                id ->
                    new Layout.Place(new BackupLayout.Member(id, 1, 0, 0, "name of " + id), false))
            .toList();
    lines.follow(new Layout(1, 9, places));
  }

  Stamp next() {
    return new Stamp(term, stored == null ? 1 : stored.name().number() + 1);
  }

  long millis() {
    return next().number() * 10_000;
  }

  static SnapshotBase at(long index) {
    return new SnapshotBase(
        new LogPosition(index, 1), Configuration.ofVoters(List.of(new ReplicaId(1))));
  }

  /** Adds an entry to the next segment. */
  History write(PartitionId partition) {
    Line line = lines.get(partition);
    pages.add(new Page(partition, line.end().position(), new byte[] {1, 2, 3}));
    lines.copied(partition, List.of(), at(line.lastIndex() + 1), next().number(), millis());
    return this;
  }

  WantedBase ask(PartitionId partition) {
    return lines.askForBases(next(), Duration.ZERO, millis()).stream()
        .filter(each -> each.partition.equals(partition))
        .findFirst()
        .orElseThrow();
  }

  BaseName upload(WantedBase request, long index) {
    BaseName name = new BaseName(request.partition, request.stamp, index, ++ids);
    store.objects.put("c." + name, new byte[1]);
    request.stored = new Start(name, 1, 0, 0);
    return name;
  }

  /** Stores a base at the end of the line, which the next segment names. */
  BaseName base(PartitionId partition) {
    return upload(ask(partition), lines.get(partition).lastIndex());
  }

  Segment segment(boolean isFull) {
    lines.nameBases(next().number(), 0);
    int previous = stored == null ? 0 : stored.name().id();
    int id = (int) term * 1_000_000 + ++ids;
    var name =
        new SegmentName(next(), millis(), id, previous, isFull, lines.missingBase().isEmpty());
    return new Segment(lines.table(name, MAP).changesSince(stored), List.copyOf(pages));
  }

  SegmentName store(boolean isFull) throws IOException {
    Segment segment = segment(isFull);
    archive.write(segment);
    stored = segment.table().after(stored);
    pages.clear();
    written.add(stored.name());
    return stored.name();
  }

  /** Stores a full segment and some others, each with an entry of a partition. */
  void stretch(int segments, PartitionId busy) throws IOException {
    for (int i = 0; i < segments; i++) {
      write(busy).store(i == 0);
    }
  }

  Listing listing() throws IOException {
    return Listing.of(archive);
  }

  List<Long> restorable() throws IOException {
    return Restorable.points(listing(), new Progress(text -> {})).stream()
        .map(SegmentName::number)
        .toList();
  }
}
