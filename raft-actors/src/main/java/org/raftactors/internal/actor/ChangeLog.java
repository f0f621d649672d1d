package org.raftactors.internal.actor;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreObserver;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.NodeEvent;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * Logs and counts the changes of one incarnation's role, leader and members, one line for each.
 * Owned by the replica's actor; nothing here is durable.
 */
final class ChangeLog {

  /** Changes in a row without a leader that get a line each: elections may fail for days. */
  static final int LEADERLESS_LINES = 8;

  private static final long NEVER = -1;

  private final String label;
  private final ReplicaMonitor monitor;

  private Effect.LeadershipChanged last;
  private Configuration members;
  private CoreObserver.@Nullable Resignation resignation;
  private long leaderLostAt = NEVER;
  private long lastLedTerm = NEVER;
  private long leaderlessChanges;
  private boolean stalled;
  private boolean omitsFirstElection;

  ChangeLog(String label, ReplicaMonitor monitor, long term, Configuration members) {
    this.label = label;
    this.monitor = monitor;
    this.last = new Effect.LeadershipChanged(term, Role.FOLLOWER, null, false);
    this.members = members;
    monitor.termIs(term);
  }

  /** Leaves out the lines up to the first leader: those of thousands would bury all others. */
  void omitFirstElection() {
    omitsFirstElection = true;
  }

  /** Notes the reason for the change that comes next. */
  void resigned(CoreObserver.Resignation reason) {
    resignation = reason;
  }

  /**
   * Notes a change.
   *
   * @param silence nanoseconds since a leader was heard, negative if unknown
   */
  void leadership(Effect.LeadershipChanged change, long silence, long now) {
    monitor.termIs(change.term());
    boolean newRole = change.role() != last.role();
    if (newRole || !Objects.equals(change.leader(), last.leader())) {
      leaderlessChanges = change.leader() == null ? leaderlessChanges + 1 : 0;
      if (leaderlessChanges > LEADERLESS_LINES) {
        monitor
            .failures()
            .warn(
                "{} takes part in elections that nobody wins, now in term {}",
                label,
                change.term());
      } else if (!omitsFirstElection || lastLedTerm != NEVER) {
        monitor.report(
            newRole ? NodeEvent.Kind.ROLE : NodeEvent.Kind.LEADER,
            label + " " + words(change, silence, now));
      }
    }
    count(change, silence, now);
    last = change;
    resignation = null;
  }

  private void count(Effect.LeadershipChanged change, long silence, long now) {
    Monitor node = monitor.node();
    if (change.term() != last.term()) {
      node.count(Counter.TERM_CHANGES);
    }
    if (change.role() == Role.CANDIDATE) {
      monitor.electionStarted();
    }
    if (change.leader() != null) {
      if (change.term() != lastLedTerm) {
        monitor.leaderChanged();
      }
      if (leaderLostAt != NEVER) {
        node.histogram(Distribution.ELECTION_DURATION).record(now - leaderLostAt);
      }
      lastLedTerm = change.term();
      leaderLostAt = NEVER;
    } else if (leaderLostAt == NEVER) {
      leaderLostAt = now;
      if (change.role() == Role.PRE_CANDIDATE && silence > 0) {
        node.histogram(Distribution.ELECTION_DELAY).record(silence);
      }
    }
  }

  private String words(Effect.LeadershipChanged change, long silence, long now) {
    String term = " in term " + change.term();
    ReplicaId leader = change.leader();
    if (leader != null) {
      long millis = leaderLostAt == NEVER ? 0 : TimeUnit.NANOSECONDS.toMillis(now - leaderLostAt);
      return (change.role() == Role.LEADER ? "became leader" : "follows " + monitor.name(leader))
          + term
          + (millis == 0 ? "" : ", after " + millis + " ms without a leader");
    } else if (last.role() == Role.LEADER) {
      return "stepped down" + term + ": " + reasonToStepDown();
    } else if (change.role() == Role.CANDIDATE) {
      return "became candidate" + term;
    }
    ReplicaId before = last.leader();
    if (change.role() == Role.PRE_CANDIDATE) {
      return "became pre-candidate"
          + term
          + ": "
          + (before == null
              ? "it knows no leader"
              : "its leader "
                  + monitor.name(before)
                  + " has been silent for "
                  + TimeUnit.NANOSECONDS.toMillis(silence)
                  + " ms");
    }
    return before == null
        ? "became follower" + term + ", and knows no leader yet"
        : "no longer follows " + monitor.name(before) + term;
  }

  private String reasonToStepDown() {
    if (resignation == null) {
      return "another replica has begun that term";
    }
    return switch (resignation) {
      case NO_MAJORITY -> "no majority has answered for an election timeout";
      case NO_PROGRESS -> "a majority answers, but it could not commit or serve";
      case REQUESTED -> "it has handed leadership over, as requested";
      case SLOW_DISK -> "its disk has not finished a write for an election timeout";
      case STATE_MACHINE -> "its state machine cannot serve";
      case NO_VOTER -> "it is no voter any more";
    };
  }

  /** Notes the committed members. Returns true if they have changed. */
  @SuppressWarnings(
      "ReferenceEquality") // runs after each step: nearly always it is the same object
  boolean members(Configuration committed) {
    if (committed == members) {
      return false;
    }
    boolean changed = !committed.equals(members);
    members = committed;
    if (changed) {
      monitor.report(
          NodeEvent.Kind.CONFIGURATION,
          label
              + " has a new configuration: voters "
              + names(committed.voters())
              + (committed.isJoint() ? " jointly with " + names(committed.outgoing()) : "")
              + (committed.learners().isEmpty()
                  ? ""
                  : ", learners " + names(committed.learners())));
    }
    return changed;
  }

  private List<String> names(List<ReplicaId> replicas) {
    return replicas.stream().map(monitor::name).toList();
  }

  /** Notes the condition of the state machine: one that hangs cannot log that itself. */
  void machine(MachineCondition condition, String detail) {
    boolean before = stalled;
    stalled = condition == MachineCondition.STALLED;
    if (stalled && !before) {
      monitor.failures().warn("{}: {}", label, detail);
    } else if (before && !stalled) {
      monitor.failures().info("{}: its state machine has returned from its long call", label);
    }
  }
}
