package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.raftactors.examples.benchmark.FeatureRow.Side;

/** The sides that load the replicated journal, or Pekko's JDBC journal, in the same way. */
final class JournalSides {

  private JournalSides() {}

  private static Side side(Rig rig, String what, FeatureRow.Turn turn) {
    Side side = Side.of((rig == Rig.JDBC ? "JDBC journal: " : "journal: ") + what, rig, turn);
    return rig == Rig.JDBC ? side.alsoNeeding(Rig.POSTGRES) : side;
  }

  static Side writes(Rig rig, int window) {
    return side(
        rig,
        "write, " + window,
        s -> s.cluster(rig).loadFromAll(NodeSides.timed(s, "any", "write", window, 1)));
  }

  /** One process starts all entities at the same time. */
  static Side recovery(Rig rig, int entities, int eventsOfEach) {
    String name = "recover-" + entities + "-";
    return side(
        rig,
        "recovery of " + entities,
        s -> {
          int count = s.sized(entities);
          int events = entities == 1 ? s.sized(eventsOfEach) : eventsOfEach;
          FeatureCluster cluster = s.cluster(rig);
          String prefix = name + s.jvms(rig).getFirst() + "-";
          s.once(
              rig,
              name,
              () -> {
                cluster.loadFrom(0, new Work(prefix, "fill", events, 16, 0, 0, count));
                if (rig == Rig.JDBC) {
                  s.postgres().sql("ANALYZE event_journal");
                }
              });
          ObjectNode figures =
              cluster.loadFrom(0, new Work(prefix, "recover", events, count, 0, 0, count));
          return figures.put("ops_s", events * figures.path("ops_s").asDouble());
        });
  }
}
