package org.raftactors.cluster.nodesim.tour;

import org.raftactors.cluster.nodesim.judges.AutomaticPlans;

/** Draws the stops that show the reports of a cluster under load or in trouble. */
public final class Incidents {

  /** A run makes all these stops if its shape, or the JVM, has this setting. */
  public static final String ALL = "nodes.incidents";

  private static final int ONE_IN = 15;

  private final Visit visit;
  private final Roles roles;
  private final FigureStops figures;
  private final IncidentStops stops;

  Incidents(Visit visit, Writes writes, Roles roles) {
    this.visit = visit;
    this.roles = roles;
    this.figures = new FigureStops(visit, writes, roles);
    this.stops = new IncidentStops(visit, writes, roles);
  }

  /** Returns false if a stop may have left a node down or changed, so that the tour must end. */
  boolean leaveTheClusterWhole() {
    visit.stopAt("explanation", figures::explanation);
    visit.stopAt("readiness", figures::readiness);
    visit.stopAt("lists of nodes", figures::nodes);
    if (roles.sets(AutomaticPlans.SECTION + "split-above-requests")) {
      visit.stopAt("hot key", figures::hotKey);
    }
    draw("load", figures::load, ONE_IN);
    draw("open plan", stops::openPlan, ONE_IN);
    draw("refused command", stops::refusedCommand, 4);
    draw("failing snapshots", stops::failingSnapshots, ONE_IN);
    draw("slow state machine", stops::slowStateMachine, ONE_IN);
    draw("changing leaders", stops::changingLeaders, ONE_IN);
    draw("lagging follower", stops::laggingFollower, ONE_IN);
    draw("full state store", stops::fullStateStore, 4);
    boolean hasChanged = draw("slower disk", stops::slowerDisk, 25);
    hasChanged |= draw("careless settings", stops::carelessSettings, 10);
    return !draw("lost voter", stops::lostVoter, ONE_IN) && !hasChanged;
  }

  private boolean draw(String name, Runnable stop, int runs) {
    boolean isDrawn = visit.inOneOf(runs) || roles.sets(ALL) || Boolean.getBoolean(ALL);
    if (isDrawn) {
      visit.stopAt(name, stop);
    }
    return isDrawn;
  }
}
