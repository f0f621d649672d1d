package org.raftactors.examples.benchmark;

import org.raftactors.examples.benchmark.FeatureRow.Side;

/** The sides that build and search the view of {@link ViewServer}. */
final class ViewSides {
  private static final int ROWS = 1_000_000;

  private ViewSides() {}

  static Side find() {
    return asking("find");
  }

  static Side findAfterWrite() {
    return asking("find-after-write");
  }

  static Side build() {
    return asking("build").warmedBy(find().turn()).rarely();
  }

  private static Side asking(String word) {
    return Side.of(
        word,
        Rig.SEARCHED,
        s -> {
          StateNodes nodes = s.cluster(Rig.SEARCHED).nodes();
          s.once(Rig.SEARCHED, "bookings", () -> nodes.ask("fill", s.sized(ROWS)));
          return nodes.ask(word, s.millis());
        });
  }
}
