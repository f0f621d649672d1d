package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node that leaves, as somebody sees it who looks again and again. Says what is new, what it
 * waits for, and when waiting makes no sense any more. The cluster itself goes on in any case.
 */
final class Departure {

  /** Seconds without progress until the reason is told. */
  static final long PATIENCE = 30;

  /** Seconds of silence of a node that was asked about itself: it stops once it has left. */
  static final long OWN_PATIENCE = 5;

  /** Seconds without progress until nobody waits any more. */
  static final long LIMIT = 600;

  /** State of the departure. */
  enum State {
    UNDER_WAY,
    DONE,
    GIVEN_UP
  }

  /**
   * Result of a look.
   *
   * @param line for people, empty if there is nothing to tell
   */
  record Look(State state, String line) {}

  private static final Look NOTHING_NEW = new Look(State.UNDER_WAY, "");

  private final String node;

  /** Number of replicas that it had at the last look; empty until it is seen to leave. */
  private String replicas = "";

  /** Time of the last change of that number, and of the last answer. */
  private long moved;

  private long answered;
  private boolean explained;

  /** True if the last answer came from the node itself. */
  private boolean own;

  /**
   * Begins to watch.
   *
   * @param now in seconds
   */
  Departure(String node, long now) {
    this.node = node;
    this.moved = now;
    this.answered = now;
  }

  /**
   * Looks at the cluster.
   *
   * @param report of the nodes; null if none has answered
   * @param now in seconds
   */
  Look look(@Nullable JsonNode report, long now) {
    if (report == null) {
      return now - answered < (own ? OWN_PATIENCE : PATIENCE) ? NOTHING_NEW : silence();
    }
    answered = now;
    own = report.path("node").asText().equals(node);
    JsonNode leaving = find(report);
    String state = leaving.path("state").asText();
    if (state.equals("gone")) {
      return new Look(State.DONE, node + " has left: its data is not needed any more");
    } else if (state.equals("up")) {
      // Unless it was seen to leave, the node that was asked has not heard of it yet.
      return replicas.isEmpty()
          ? stalled(report, now)
          : new Look(State.GIVEN_UP, node + " stays: somebody has asked for that meanwhile");
    }
    String left = leaving.path("replicas").asText();
    if (left.equals(replicas)) {
      return stalled(report, now);
    }
    replicas = left;
    moved = now;
    explained = false;
    return new Look(
        State.UNDER_WAY,
        "%s has %s replica%s left".formatted(node, left, left.equals("1") ? "" : "s"));
  }

  private Look silence() {
    return new Look(
        State.GIVEN_UP,
        own
            ? "%s does not answer any more. It stops once it has left, but only others know whether it has: ask them, with 'nodes --nodes LIST'"
                .formatted(node)
            : "none of the nodes that were asked answers any more, so it is not known whether %s has left: ask others, with 'nodes --nodes LIST'"
                .formatted(node));
  }

  private Look stalled(JsonNode report, long now) {
    if (now - moved >= LIMIT) {
      return new Look(
          State.GIVEN_UP,
          "%s is still leaving, but nothing has moved for %s minutes: %s. It goes on by itself as soon as it can; 'stay %s' keeps the node"
              .formatted(node, LIMIT / 60, reason(report), node));
    } else if (now - moved >= PATIENCE && !explained) {
      explained = true;
      return new Look(
          State.UNDER_WAY, "nothing has moved for %s s: %s".formatted(PATIENCE, reason(report)));
    }
    return NOTHING_NEW;
  }

  private JsonNode find(JsonNode report) {
    for (JsonNode each : report.path("nodes")) {
      if (each.path("id").asText().equals(node)) {
        return each;
      }
    }
    return report.path("absent");
  }

  /** The likely reason: replicas need a node that takes them, and a majority that agrees. */
  private String reason(JsonNode report) {
    List<String> silent = new ArrayList<>();
    for (JsonNode each : report.path("nodes")) {
      if (each.has("unreachableSince") && !each.path("id").asText().equals(node)) {
        silent.add(each.path("id").asText());
      }
    }
    return silent.isEmpty()
        ? "large replicas take long, and the logs of the nodes tell more"
        : "start " + String.join(", ", silent) + ", or let another node join";
  }
}
