package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.raftactors.Codecs;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.RestoreFailedException;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.offline.replay.Replay;
import org.raftactors.internal.offline.replay.ReplayException;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.snapshot.SnapshotStore;

/** Replays the partitions of one restore point, one at a time. For one thread, which it blocks. */
final class Replays {

  private static final ReplicaId OFFLINE = new ReplicaId(1);

  /** Uses the state of a partition that has been replayed. */
  interface Use<T> {
    T of(Replay<?, ?, ?> replay) throws IOException;
  }

  private final Listing listing;
  private final Archive archive;
  private final Table point;
  private final LogArchive.Means means;
  private final Progress progress;
  private final Spool spool;
  private final Verification verification;
  private final List<Line> assumedRows = new ArrayList<>();
  private final Set<Optional<String>> confirmedKinds = new HashSet<>();
  private int begun;

  Replays(
      Listing listing,
      Table point,
      LogArchive.Means means,
      Progress progress,
      Verification verification) {
    this.verification = verification;
    this.listing = listing;
    this.archive = listing.archive();
    this.point = point;
    this.means = means;
    this.progress = progress;
    this.spool = new Spool(means.scratch());
  }

  /**
   * Fetches the entries that the replays need.
   *
   * @param starts of the partitions that will be replayed
   * @param beyond true to fetch also the entries after the point, as far as the chain is intact
   */
  void fetch(Map<PartitionId, Start> starts, boolean beyond) throws IOException {
    long last = point.name().number();
    Map<PartitionId, Long> since = new HashMap<>();
    for (Map.Entry<PartitionId, Start> each : starts.entrySet()) {
      since.put(each.getKey(), each.getValue().since() > 0 ? each.getValue().since() : last + 1);
      if (each.getValue().since() > 0) {
        var unused = application(Objects.requireNonNull(point.lines().get(each.getKey())));
      }
    }
    int place = listing.chain().indexOf(point.name());
    int from = place - (int) (last - since.values().stream().min(Long::compare).orElse(last + 1));
    int to = place;
    while (beyond && listing.isLinked(to + 1)) {
      to++;
    }
    var reads =
        new ReadAhead<>(listing.chain().subList(from, to + 1), listing.width(), archive::segment);
    for (int i = from; i <= to; i++) {
      SegmentName name = listing.chain().get(i);
      String text = "reading segment %d of %d".formatted(i - from + 1, to - from + 1);
      progress.tell(() -> text);
      try {
        spool.add(reads.next(), id -> name.number() >= since.getOrDefault(id, Long.MAX_VALUE));
      } catch (DamagedObjectException e) {
        if (i <= place) {
          throw e;
        }
        progress.warn(e.getMessage() + ". The restore skips it and all later segments");
        return;
      }
    }
  }

  private static Optional<ApplicationPart> part(Line line) {
    return ApplicationPart.parse(line.place().member().name())
        .filter(any -> line.place().isOfApplication());
  }

  private static Optional<String> name(Line line) {
    return part(line).map(ApplicationPart::application);
  }

  private RaftApplication<?, ?, ?> application(Line line) throws IOException {
    var given = means.applications().apply(name(line));
    if (given.isPresent()) {
      return given.get();
    } else if (means.rows() == null) {
      throw needsProgram(line, "Even recorded entries need raft-cluster-state on the class path");
    }
    AbsentCodec none = new AbsentCodec();
    return RaftApplication.of(new Codecs<>(none, none, none), means.rows());
  }

  private static ReplayException needsProgram(Line line, String reason) {
    String owner =
        name(line).map("the named application '%s'"::formatted).orElse("the main application");
    return new ReplayException(
        "%s belongs to %s, whose state machine this program lacks. %s. Give the build of that time to AdminTool.withApplications, or use JournalAdmin for the journal. If the application records and still runs, log-archive point --new-bases stores a point that needs no program"
            .formatted(line.id(), owner, reason),
        null);
  }

  /**
   * Replays a partition from a start up to an index.
   *
   * @param beyond true to go on after that index, up to a gap or a change of the partition's range
   */
  <T> T replay(Line line, Start start, long upTo, boolean beyond, Use<T> use) throws IOException {
    begun++;
    boolean lacksProgram = means.applications().apply(name(line)).isEmpty();
    try (Replay<?, ?, ?> replay = create(line, application(line))) {
      BaseName base = start.base();
      if (base == null) {
        replay.begin(null, () -> false);
      } else {
        try (SnapshotStore.Content content = archive.base(base, start.bytes())) {
          ForeignSnapshot snapshot = archive.open(base, content);
          replay.begin(
              snapshot,
              () ->
                  tell(
                      line,
                      () -> 100 * snapshot.checkedBytes() / start.bytes() + " % of its base"));
        }
      }
      spool.drain(
          line.id(),
          page -> {
            tell(line, () -> "entry %d of %d".formatted(replay.position().index(), upTo));
            return apply(page, replay, upTo, beyond);
          },
          mark ->
              verification.compare(
                  line.id(), mark, replay.position().index(), replay.writeDigest()));
      if (replay.position().index() < upTo) {
        throw new ReplayException(
            "the archive lacks the entries of %s after %s".formatted(line.id(), replay.position()),
            null);
      }
      if (base != null || replay.hasRecords()) {
        confirmedKinds.add(name(line));
      } else if (lacksProgram) {
        assumedRows.add(line);
      }
      return use.of(replay);
    } catch (ReplayException e) {
      if (e.getCause() instanceof AbsentCodec.BareCommand) {
        throw needsProgram(line, "Its log has a bare command, whose outcome was not recorded");
      } else if (lacksProgram && e.getCause() instanceof RestoreFailedException) {
        throw needsProgram(line, "Its base cannot be read as rows (" + e.getMessage() + ")");
      }
      throw e;
    } catch (RuntimeException e) {
      throw new ReplayException(
          "the state machine of %s has failed: %s".formatted(line.id(), e), e);
    }
  }

  /** Returns false if the replay ends in this page, or before it. */
  private static boolean apply(Page page, Replay<?, ?, ?> replay, long upTo, boolean beyond)
      throws IOException {
    long applied = replay.position().index();
    // Only a page that the base includes in part may begin before the position of the replay.
    if (!page.previous().equals(replay.position())
        && (page.previous().index() >= applied || page.previous().index() >= upTo)) {
      return false;
    }
    for (LogEntry entry : page.entries()) {
      if (entry.index() > upTo && (!beyond || replay.changesFence(entry))) {
        return false;
      } else if (entry.index() > applied) {
        replay.apply(entry);
      }
    }
    return true;
  }

  private <C, Q, R> Replay<C, Q, R> create(Line line, RaftApplication<C, Q, R> application) {
    Optional<KeyRange> range =
        part(line)
            .map(part -> InitialKeys.of(part.count(), new PartitionId(part.index())))
            .orElseGet(() -> InitialKeys.of(point.initialPartitions(), line.id()));
    KeySpace keys =
        range.map(KeyRange::space).orElseGet(() -> new KeySpace(point.initialPartitions()));
    Codecs<C, Q, R> codecs = application.codecs();
    ReplicaSpec spec = new ReplicaSpec(archive.cluster(), line.id(), OFFLINE, List.of(OFFLINE));
    return new Replay<>(
        new OfflinePost(spec, () -> keys, codecs.command()),
        () -> range,
        codecs.command(),
        codecs.result(),
        application.factory());
  }

  /** Returns the snapshot of a partition at the point, or beyond it. The caller closes it. */
  SnapshotStore.Content snapshot(Line line, boolean beyond) throws IOException {
    BaseName base = line.start().base();
    if (base != null && base.index() == line.lastIndex() && !spool.has(line.id())) {
      begun++;
      tell(line, () -> "copying its base");
      try (SnapshotStore.Content content = archive.base(base, line.start().bytes())) {
        WriteDigest writes = archive.open(base, content).exactlyOnceState(0).writes();
        verification.end(line, point.name().millis(), base.index(), writes, false);
      }
      return archive.base(base, line.start().bytes());
    }
    BooleanSupplier writing = () -> tell(line, () -> "writing its snapshot");
    return replay(
        line,
        line.start(),
        line.lastIndex(),
        beyond,
        replay -> {
          long index = replay.position().index();
          verification.end(
              line, point.name().millis(), index, replay.writeDigest(), replay.hidesWrites());
          return replay.snapshot(line.end().configuration(), means.scratch(), writing);
        });
  }

  /** Follows the last snapshot, so that a refusal knows the first difference of all partitions. */
  void conclude() throws IOException {
    for (Line line : assumedRows) { // A state on the heap could not start from empty rows.
      if (!confirmedKinds.contains(name(line))) {
        throw needsProgram(line, "It has neither a base nor a record that shows its kind of state");
      }
    }
    verification.conclude(listing.chain(), progress);
  }

  /** Returns false, so that it can stand where a long step asks whether it is abandoned. */
  private boolean tell(Line line, Supplier<String> step) {
    progress.tell(
        () ->
            "%s, partition %d of %d: %s"
                .formatted(line.id(), begun, point.lines().size(), step.get()));
    return false;
  }
}
