package org.raftactors.cluster.nodesim.tour;

import java.util.random.RandomGenerator;

/** Draws the stops that take a client to its limits. Most of them are slow, and therefore rare. */
public final class ClientStops {

  /** A run makes all these stops if its shape has this setting. */
  public static final String SETTING = "simulation.client-stops";

  /** A regular expression for the names of the stops that every run makes. */
  private static final String FORCED = System.getProperty("nodes.client-stops", "");

  private final Visit visit;
  private final Roles roles;
  private final RandomGenerator random;

  private ClientStops(Visit visit, Roles roles) {
    this.visit = visit;
    this.roles = roles;
    this.random = visit.world().random("stops of clients");
  }

  static void make(Visit visit, Writes writes, Roles roles) {
    ClientStops stops = new ClientStops(visit, roles);
    CodecStops codecs = new CodecStops(visit, writes);
    stops.inOneOf(5, "ids of commands", codecs::idsOfCommands);
    stops.inOneOf(5, "type names", codecs::typeNames);
    stops.inOneOf(10, "failing codecs", codecs::failingCodecs);
    LoadStops load = new LoadStops(visit, writes, roles);
    stops.inOneOf(20, "bounds of a client", load::bounds);
    TimeStops time = new TimeStops(visit, writes);
    stops.inOneOf(20, "deadlines", time::deadlines);
    if (writes.hasFixedRanges()) {
      stops.inOneOf(
          3,
          "reads without a majority",
          new LimitStops(visit, writes, roles)::readsWithoutAMajority);
      stops.inOneOf(20, "expiry of sessions", time::sessions);
      stops.inOneOf(25, "expiry of ids", time::ids);
      stops.inOneOf(15, "budget of the tables", load::budget);
      stops.inOneOf(20, "overloaded leader", load::leader);
      stops.inOneOf(15, "order across changes", new OrderStop(visit, writes, roles)::make);
    }
  }

  private void inOneOf(int runs, String name, Runnable stop) {
    if (random.nextInt(runs) == 0 || roles.sets(SETTING) || name.matches(FORCED)) {
      visit.stopAt(name, stop);
    }
  }
}
