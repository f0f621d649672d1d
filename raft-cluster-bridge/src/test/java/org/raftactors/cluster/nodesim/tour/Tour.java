package org.raftactors.cluster.nodesim.tour;

import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Calls the parts of the public API that the random requests leave out. The tour follows all other
 * judges of a run, so it meets whatever cluster the faults have left, and changes no schedule.
 */
public final class Tour {

  private Tour() {}

  /** Makes the stops that take only a few round trips, and draws some of the slower stops. */
  public static void make(Site site, Chronicle chronicle) {
    Visit visit = new Visit(site);
    Writes writes = new Writes(visit, chronicle);
    RequestStops requests = new RequestStops(visit, writes);
    NodeStops nodes = new NodeStops(visit, writes);
    ChangeStops changes = new ChangeStops(visit, writes);
    visit.stopAt("lookups", nodes::lookups);
    visit.stopAt("members", nodes::members);
    visit.stopAt("ids", requests::ids);
    visit.stopAt("batches", requests::batches);
    visit.stopAt("sessions", requests::sessions);
    visit.stopAt("tickets", requests::tickets);
    visit.stopAt("timers", requests::timers);
    visit.stopAt("keys of codecs", requests::keysOfCodecs);
    visit.stopAt("guards", requests::guards);
    if (writes.hasFixedRanges()) {
      visit.stopAt("streams", requests::streams);
      visit.stopAt("leaders", nodes::leaders);
      visit.stopAt("snapshots", nodes::snapshots);
    }
    visit.stopAt("cluster data", changes::data);
    sometimes(visit, "work", nodes::work);
    sometimes(visit, "balancing", changes::balancing);
    sometimes(visit, "drain", changes::drain);
    sometimes(visit, "named partition", () -> changes.withAListener(changes::namedPartition));
    sometimes(visit, "lost answers", () -> changes.withAListener(changes::lostAnswers));
    sometimes(visit, "learner", changes::learner);
    sometimes(visit, "farewell", nodes::farewell);
  }

  private static void sometimes(Visit visit, String name, Runnable stop) {
    if (visit.inOneOf(3)) {
      visit.stopAt(name, stop);
    }
  }
}
