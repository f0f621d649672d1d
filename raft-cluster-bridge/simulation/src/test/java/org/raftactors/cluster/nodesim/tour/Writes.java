package org.raftactors.cluster.nodesim.tour;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.AutomaticPlans;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;

/** The writes of a tour to the ledgers. The chronicle tells what has become of each entry. */
record Writes(Visit visit, Chronicle chronicle) {

  /** The other clients of a run stay below this number of entries. */
  private static final int FIRST_ENTRY = 1_000_000;

  /** Matches the number of an entry of the tour. */
  static final String OWN_NUMBER = "\\d{7}";

  /** A command that is used only once. */
  record Write(String key, String entry) {
    String command() {
      return key + " " + entry;
    }
  }

  String anyKey() {
    return visit.oneOf(Clients.keys(visit.site()));
  }

  Write to(String key) {
    return new Write(key, chronicle.cluster() + (FIRST_ENTRY + visit.newNumber()));
  }

  /** Returns a write that fails the run if any replica ever applies it. */
  Write never(String key, String reason) {
    Write write = to(key);
    chronicle.forbid(write.entry, reason);
    return write;
  }

  /** Tells whether only the tour changes the key ranges. */
  boolean hasFixedRanges() {
    return visit.site().shape().settings().keySet().stream()
        .noneMatch(path -> path.startsWith(AutomaticPlans.SECTION));
  }

  <T> ProposalResult.Committed<T> committed(
      Caller at, Supplier<CompletionStage<ProposalResult<T>>> call) {
    return committed(visit.ask(at, call));
  }

  <T> ProposalResult.Committed<T> committed(ProposalResult<T> outcome) {
    visit.need(outcome instanceof ProposalResult.Committed<T>, "a request ends as " + outcome);
    return (ProposalResult.Committed<T>) outcome;
  }

  /** Demands that a call commits a write, and returns the result that the write had. */
  Token applied(Write write, Caller at, Supplier<CompletionStage<ProposalResult<String>>> call) {
    ProposalResult.Committed<String> committed = committed(at, call);
    expectResult(write, committed.result());
    return committed.token();
  }

  Token plain(Write write) {
    Caller at = visit.caller();
    return applied(write, at, () -> at.client(write.key).propose(write.key, write.command()));
  }

  void expectResult(Write write, String result) {
    String real = Objects.requireNonNullElse(chronicle.resultOf(write.entry), "nothing yet");
    visit.expectEqual("the result of " + write.command(), result, real);
  }

  ReadResult.Answered<String> answered(ReadResult<String> outcome) {
    visit.need(outcome instanceof ReadResult.Answered<String>, "a read ends as " + outcome);
    return (ReadResult.Answered<String>) outcome;
  }

  /** Demands a rejection. One with another cause may pass, such as that for lack of a leader. */
  void expectRejection(String what, Object outcome, RejectCause cause) {
    String text = what + " ends as " + outcome + " instead of " + cause;
    visit.expect(outcome instanceof Rejection || outcome instanceof ProposalResult.Unknown, text);
    visit.need(outcome instanceof Rejection no && no.cause().equals(cause), text);
  }

  /** Tells the chronicle if a write was rejected, so that no replica may apply it. */
  void noteRejection(Write write, Object outcome) {
    if (outcome instanceof Rejection) {
      chronicle.rejected(write.entry, outcome);
    }
  }

  /** Lists the partitions with all changes that have been decided. */
  List<ClusterPartition> latest(Caller at) {
    return visit.ask(
        at,
        () ->
            at instanceof NodeProcess node
                ? node.node().cluster().partitions().latest()
                : ((RemoteProcess) at).remote().partitions(Visit.WITHIN));
  }

  ClusterPartition ownerOf(Caller at, String key) {
    return visit.oneOf(latest(at).stream().filter(each -> SecondLedger.holds(each, key)).toList());
  }
}
