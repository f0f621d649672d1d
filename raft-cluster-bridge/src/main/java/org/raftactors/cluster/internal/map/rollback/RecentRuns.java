package org.raftactors.cluster.internal.map.rollback;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.internal.map.rollback.StoreNews.OtherRun;

/** The runs of each node that spoke not long ago, and their addresses: there should be one. */
final class RecentRuns {

  private record Heard(OtherRun run, long at) {}

  private final long presence;
  private final Map<String, List<Heard>> last = new HashMap<>();

  /**
   * Knows nobody yet.
   *
   * @param presence nanoseconds for which a run counts as present after a hello
   */
  RecentRuns(long presence) {
    this.presence = presence;
  }

  void heard(String node, OtherRun run, long now) {
    List<Heard> runs = last.computeIfAbsent(node, any -> new ArrayList<>());
    // A later run at the same address follows the one before it.
    runs.removeIf(each -> each.run().address().equals(run.address()) || now - each.at() > presence);
    runs.add(new Heard(run, now));
  }

  /** A run of a node that is present at another address than this one. */
  Optional<OtherRun> beside(String node, String address, long now) {
    return last.getOrDefault(node, List.of()).stream()
        .filter(each -> !each.run().address().equals(address) && now - each.at() <= presence)
        .map(Heard::run)
        .findFirst();
  }
}
