package org.raftactors.cluster.internal.operations.archive;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.offline.replay.ReplayException;

/** Compares the writes of one restore with the digests of the replicas. For one thread. */
public final class Verification {

  final boolean acceptsOtherWrites;
  private final Map<PartitionId, Long> agreesAtIndex = new TreeMap<>();
  private final Map<PartitionId, Long> differsSinceMillis = new TreeMap<>();
  private final Map<String, List<PartitionId>> notCompared = new TreeMap<>();
  private int verified;

  public Verification(boolean acceptsOtherWrites) {
    this.acceptsOtherWrites = acceptsOtherWrites;
  }

  /** Returns the number of partitions that are known to have the state of their replicas. */
  public int verified() {
    return verified;
  }

  public Set<PartitionId> differing() {
    return differsSinceMillis.keySet();
  }

  /** The last comparison counts, because a digest covers all writes before it. */
  void compare(PartitionId partition, Spool.Mark mark, long index, WriteDigest own) {
    if (mark.index() != index || mark.writes().origin() != own.origin()) {
      return;
    }
    if (mark.writes().value() == own.value()) {
      agreesAtIndex.put(partition, index);
      differsSinceMillis.remove(partition);
    } else {
      differsSinceMillis.putIfAbsent(partition, mark.millis());
    }
  }

  /** Judges a partition that has reached its last index. */
  void end(Line line, long millis, long index, WriteDigest own, boolean hidesWrites) {
    if (line.writes() != null) {
      compare(line.id(), new Spool.Mark(millis, line.lastIndex(), line.writes()), index, own);
    }
    if (differing().contains(line.id())) {
      return;
    }
    if (!hidesWrites && agreesAtIndex.getOrDefault(line.id(), -1L) == index) {
      verified++;
    } else {
      String reason =
          hidesWrites
              ? "the state machine does not report them with ApplyContext.wrote"
              : line.writes() == null
                  ? "a node of release 0.4.0 has left the point without a digest"
                  : "the replicas' digest covers other entries";
      notCompared.computeIfAbsent(reason, any -> new ArrayList<>()).add(line.id());
    }
  }

  /** Names what was not compared, and refuses a restore with other writes. */
  void conclude(List<SegmentName> chain, Progress progress) throws ReplayException {
    notCompared.forEach(
        (reason, partitions) ->
            progress.warn(
                "the writes of %s were not compared, because %s. They are right only if no command has changed its effect"
                    .formatted(partitions, reason)));
    if (differing().isEmpty()) {
      return;
    }
    long since = Collections.min(differsSinceMillis.values());
    String problem =
        "in %s, the commands have written other values than on the replicas, first seen at %s"
            .formatted(differing(), Instant.ofEpochMilli(since));
    if (!acceptsOtherWrites) {
      String earlier =
          chain.stream()
              .filter(each -> each.isPoint() && each.millis() < since)
              .reduce((one, later) -> later)
              .map(each -> ", or try --at " + each.time())
              .orElse("");
      throw new ReplayException(
          "%s, so no backup was written. This program has another version of the state machine or its codecs, the state machine is not deterministic, or a base is from an outvoted replica. If the cluster still runs, run log-archive point --new-bases, and restore that point. Otherwise use the build that ran at that time%s. As a last resort, restore --accept-other-writes gives the differing state, in which money may be created or lost"
              .formatted(problem, earlier),
          null);
    }
    progress.warn(problem + ". The backup has a state that the cluster never had");
  }
}
