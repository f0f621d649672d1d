package org.raftactors.cluster.nodesim.tour;

import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Calls the parts of the public API that the random requests leave out. The tour follows all other
 * judges of a run, so it meets whatever cluster the faults have left, and changes no schedule.
 *
 * <p>Heavy runs have no tour. Cheap stops are made in every tour, and the others in a fraction of
 * the tours. A stop has four attempts. Runs with automatic splits leave out the checks that need
 * fixed ranges.
 */
public final class Tour {

  private Tour() {}

  /** Makes the stops that take only a few round trips, and draws some of the slower stops. */
  public static void make(Site site, Chronicle chronicle) {
    Visit visit = new Visit(site);
    Writes writes = new Writes(visit, chronicle);
    RequestStops requests = new RequestStops(visit, writes);
    NodeStops nodes = new NodeStops(visit, writes);
    Roles roles = new Roles(visit, writes);
    ChangeStops changes = new ChangeStops(visit, writes, roles);
    UpkeepStops upkeep = new UpkeepStops(visit, writes, roles);
    LeaderStops leaders = new LeaderStops(visit, roles, upkeep);
    visit.stopAt("level", new FigureStops(visit, writes, roles)::level);
    visit.stopAt("lookups", nodes::lookups);
    visit.stopAt("members", nodes::members);
    sometimes(visit, "sleep", upkeep::sleep);
    sometimes(visit, "compaction", upkeep::compaction);
    sometimes(visit, "purge", upkeep::purge);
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
    sometimes(visit, "named partition", changes::namedPartition);
    sometimes(visit, "lost answers", changes::lostAnswers);
    sometimes(visit, "learner", changes::learner);
    testLimits(visit, new LimitStops(visit, writes, roles));
    watchPlacement(visit, new PlacementStops(visit, roles));
    sometimes(visit, "transfer", leaders::transfer);
    if (roles.sets(LeaderStops.EAGER)) {
      visit.stopAt("spread of leaders", leaders::spread);
    }
    readReports(visit, new ReportStops(visit, roles));
    ClientStops.make(visit, writes, roles);
    if (!new Incidents(visit, writes, roles).leaveTheClusterWhole()) {
      return;
    }
    if (visit.inOneOf(3)) {
      visit.stopAt("farewell", nodes::farewell);
    } else if (visit.inOneOf(3)) {
      visit.stopAt("hand-over", leaders::handOver);
    } else {
      sometimes(visit, "crash", leaders::crash);
    }
  }

  private static void testLimits(Visit visit, LimitStops limits) {
    rarely(visit, "overload", limits::overload);
    visit.stopAt("leases", limits::leases);
  }

  private static void watchPlacement(Visit visit, PlacementStops placement) {
    boolean movesByHand = visit.inOneOf(3);
    rarely(visit, "newcomer", placement::newcomer);
    visit.stopAt("spread of replicas", placement::spread);
    if (movesByHand) {
      visit.stopAt("manual move", placement::manualMove);
      visit.stopAt("spread after a manual move", placement::spread);
    }
  }

  private static void readReports(Visit visit, ReportStops reports) {
    visit.stopAt("findings", reports::findings);
    visit.stopAt("figures", reports::figures);
    rarely(visit, "wrong clock", reports::wrongClock);
  }

  private static void rarely(Visit visit, String name, Runnable stop) {
    if (visit.inOneOf(8)) {
      visit.stopAt(name, stop);
    }
  }

  private static void sometimes(Visit visit, String name, Runnable stop) {
    if (visit.inOneOf(3)) {
      visit.stopAt(name, stop);
    }
  }
}
