package org.raftactors.internal.actor.intake;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.support.format.Feature;

/**
 * Decides whether a leader records outcomes. It does if its application asks for that, and also
 * while request ids are in rows, because only an evaluation can find them there. Such a leader
 * never falls back on bare commands: it takes no write until all replicas can read records. It also
 * tells a group whether its members can read calls and traces. Belongs to the shell; nothing is
 * durable.
 */
final class RecordingMode {

  private final ReplicaLookup lookup;
  private final RaftCore core;
  private final Peers peers;
  private final Consumer<Boolean> callsAllowed;
  private final Consumer<Boolean> tracesAllowed;
  private boolean wanted;
  private boolean allowed;
  private boolean asksPeersForCalls;

  // The last decision about calls was based on these.
  private @Nullable Configuration askedMembers;
  private long askedLevels;

  RecordingMode(
      ReplicaLookup lookup,
      RaftCore core,
      Peers peers,
      Consumer<Boolean> callsAllowed,
      Consumer<Boolean> tracesAllowed) {
    this.callsAllowed = callsAllowed;
    this.tracesAllowed = tracesAllowed;
    this.lookup = lookup;
    this.core = core;
    this.peers = peers;
  }

  void machineStarted(boolean records) {
    wanted = records;
    asksPeersForCalls = records && lookup.node().isEmpty();
  }

  /** Tells whether new request ids become rows, and so need no room on the heap. */
  boolean keepsIdsInRows() {
    return wanted;
  }

  /** Called after each input of the core. */
  void follow(ExactlyOnceProgress applied, long now) {
    boolean records = wanted || applied.idRowsMillis() >= 0;
    if (records != core.proposals().areEvaluated()) {
      core.proposals().evaluate(records, now);
      lookup.needs(Feature.RECORDING);
    }
    if (asksPeersForCalls
        && (askedLevels != peers.levelChanges() || !core.members().equals(askedMembers))) {
      askedMembers = core.members();
      askedLevels = peers.levelChanges();
      callsAllowed.accept(mayCall(askedMembers));
      // A trace is not worth the risk that a silent member runs release 0.6.0.
      long others =
          askedMembers.members().stream().filter(each -> peers.reads(each, Feature.TRACES)).count();
      tracesAllowed.accept(mayCall(askedMembers) && 1 + others >= askedMembers.members().size());
    }
  }

  /**
   * Tells whether a group may make its first call. A member that has never answered this replica
   * may be dead, so it holds nothing up. If it runs release 0.6.0, it stops at the call, and the
   * others go on without it.
   */
  private boolean mayCall(Configuration members) {
    List<ReplicaId> voters = members.allVoters();
    long others = voters.stream().filter(each -> peers.reads(each, Feature.CALLS)).count();
    return 1 + others > voters.size() / 2
        && members.members().stream().noneMatch(each -> peers.lacks(each, Feature.CALLS));
  }

  /** True while this leader must accept no write and fire no timer. */
  boolean lacksLevel() {
    if (allowed || !core.proposals().areEvaluated() || core.role() != Role.LEADER) {
      return false;
    }
    allowed = lookup.allows(Feature.RECORDING) && (lookup.node().isPresent() || peersMayRead());
    return !allowed;
  }

  /** Without a node there is no format level, and only the members can tell their releases. */
  private boolean peersMayRead() {
    return core.members().members().stream()
        .noneMatch(each -> peers.lacks(each, Feature.RECORDING));
  }
}
