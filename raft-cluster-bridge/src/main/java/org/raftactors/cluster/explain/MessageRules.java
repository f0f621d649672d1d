package org.raftactors.cluster.explain;

import java.time.Duration;
import org.raftactors.cluster.Finding.Severity;
import org.raftactors.cluster.NodeId;

/** Reports the messages between keys that wait, or that need an operator. */
record MessageRules(NodeId node, Findings findings) {

  private static final Duration LONG_WAIT = Duration.ofSeconds(10);

  private static final String LIST =
      "List the pairs with the command `stalled-pairs`, or with RaftCluster.stalledPairs. ";

  void apply(NodeFacts.Messages facts) {
    for (String field : facts.outboxFields()) {
      findings
          .of(
              Severity.CRITICAL,
              Code.OUTBOX_ON_DISK,
              "A DiskMachine has an Outbox in the field "
                  + field
                  + ", whose messages a restart loses")
          .remedy("Remove the outbox and its relay, and send commands with Rows.send.");
    }
    if (facts.misfitPairs() > 0) {
      findings
          .of(
              Severity.CRITICAL,
              Code.MESSAGES_DIFFER,
              "The numbers of %d pairs of keys do not fit, so a restore or a recovery has lost messages or the commands that sent them"
                  .formatted(facts.misfitPairs()))
          .figure("pairs", facts.misfitPairs())
          .remedy(
              LIST
                  + "Correct both keys from your own records, with commands that send nothing. Drop"
                  + " the waiting messages whose effect the target already has, and then run"
                  + " `redeliver`.");
    }
    if (facts.unaudited()) {
      findings
          .of(
              Severity.INFO,
              Code.MESSAGES_UNAUDITED,
              node + " has not finished its audit of the messages between keys")
          .at(node)
          .remedy("Wait. The audit needs an answer from every partition.");
    }
    backlog(facts);
  }

  private void backlog(NodeFacts.Messages facts) {
    if (facts.stalledPairs() > 0) {
      findings
          .warning(
              Code.MESSAGES_STALLED,
              "%s holds back the messages of %d pairs of keys until an operator acts"
                  .formatted(node, facts.stalledPairs()))
          .at(node)
          .figure("pairs", facts.stalledPairs())
          .remedy(
              LIST
                  + "If the target has refused a message, remove the cause and run `redeliver`, or"
                  + " run `drop-message`. If the numbers differ, correct both keys from your own"
                  + " records first.");
    }
    if (facts.waiting() > 0) {
      boolean isLong = facts.oldestMillis() >= LONG_WAIT.toMillis();
      findings
          .of(
              isLong ? Severity.WARNING : Severity.INFO,
              Code.MESSAGES_WAITING,
              "%d messages between keys wait in the partitions that %s leads, the oldest for %s"
                  .formatted(facts.waiting(), node, Words.time(facts.oldestMillis())))
          .at(node)
          .figure("messages", facts.waiting())
          .figure("oldestMillis", facts.oldestMillis())
          .remedy(
              isLong || facts.stalledPairs() > 0
                  ? "See to the findings about stalled pairs, and about partitions that cannot"
                      + " write. If there are none, check that all nodes run release 0.4.0 or"
                      + " later."
                  : "Wait. They are being delivered.");
    }
  }
}
