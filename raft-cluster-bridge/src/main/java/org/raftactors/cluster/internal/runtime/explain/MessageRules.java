package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;

/** Reports the messages and scheduled commands that are late, or that need an operator. */
record MessageRules(NodeId node, Findings findings) {

  private static final String LIST =
      "List the pairs with the command `stalled-pairs`, or with RaftCluster.stalledPairs. ";

  /** With its escapes, a longer key could push the rest of the sentence out of a finding. */
  private static final int LONGEST_IN_A_TEXT = 128;

  /** A node cuts longer keys before it sends its facts. */
  private static final int LONGEST_IN_FACTS = 1024;

  static void cycles(Survey survey, Findings findings) {
    int pairs = survey.cyclingPairs().size();
    if (pairs > 0) {
      findings
          .warning(
              Code.MESSAGES_CYCLE,
              "Messages seem to go round among " + Words.count(pairs, "pair") + " of keys")
          .figure("pairs", pairs)
          .report(
              "List the pairs with the command `stalled-pairs`. If the cycle is not intended, stop"
                  + " it with `hold-pair`, which loses no message. A key that is its own target may"
                  + " keep scheduling a command for a time that has already come.");
    }
  }

  void apply(NodeFacts.Messages facts) {
    if (facts.misfitPairs() > 0) {
      findings
          .of(
              Severity.CRITICAL,
              Code.MESSAGES_DIFFER,
              "The numbers of %s of keys do not fit, so messages or the commands that sent them are lost"
                  .formatted(Words.count(facts.misfitPairs(), "pair")))
          .figure("pairs", facts.misfitPairs())
          .report(
              LIST
                  + "If there was neither a restore nor a recovery, a changed state machine has"
                  + " applied old commands differently, so see to that first. Otherwise"
                  + " their keys take no write until you have decided: drop the waiting messages"
                  + " whose effect the target already has, and run `redeliver`. Then correct both"
                  + " keys from your own records, with commands that send nothing.");
    }
    if (facts.unaudited()) {
      findings
          .of(
              Severity.INFO,
              Code.MESSAGES_UNAUDITED,
              node + " has not finished its audit of the messages between keys")
          .at(node)
          .report(
              "Wait. The audit needs an answer from every partition. After a recovery, or the"
                  + " restore of an uneven backup, writes may wait for it.");
    }
    backlog(facts);
    scheduled(facts.scheduledDelayMillis());
    facts.suspended().ifPresent(keys -> keys.forEach(this::suspended));
  }

  void suspended(NodeFacts.SuspendedKey facts) {
    String key = ShellWord.upTo(LONGEST_IN_A_TEXT, facts.key());
    String argument =
        facts.key().length() > LONGEST_IN_FACTS
            ? "KEY` with the whole key, which is too long to be shown"
            : LogText.key(facts.key()) + "`";
    String text = "The key %s of %s is suspended %s, because its command %s has run for too long";
    String end =
        facts
            .remainingMillis()
            .map(rest -> "for another " + Words.time(rest))
            .orElse("until you resume it");
    String remedy =
        "The log of the leader of that time shows where the command was. Deploy a fix, and run"
            + " `resume-key %s --key %s. If the command only needs more time, add `--grant 1m`.";
    findings
        .warning(Code.KEY_SUSPENDED, text.formatted(key, facts.partition(), end, facts.command()))
        .at(node)
        .in(facts.partition())
        .figure("keysInPartition", facts.keys())
        .report(remedy.formatted(facts.partition().value(), argument));
  }

  private void scheduled(long delayMillis) {
    if (delayMillis >= Posts.LATE_MILLIS) {
      findings
          .warning(
              Code.SCHEDULED_COMMANDS_LATE,
              "A scheduled command is %s late in a partition that %s leads"
                  .formatted(Words.time(delayMillis), node))
          .at(node)
          .figure("delayMillis", delayMillis)
          .report(
              "The command `stalled-pairs` names its key, and `rows KEY` shows the key's commands."
                  + " If the key's pair is refused or held, repair that. Otherwise its partition"
                  + " cannot write, or has more due commands than it can run, which a split"
                  + " helps.");
    }
  }

  private void backlog(NodeFacts.Messages facts) {
    if (facts.stalledPairs() > 0) {
      findings
          .warning(
              Code.MESSAGES_STALLED,
              "%s holds back the messages of %s of keys"
                  .formatted(node, Words.count(facts.stalledPairs(), "pair")))
          .at(node)
          .figure("pairs", facts.stalledPairs())
          .report(
              LIST
                  + "If the pair is held or its target has refused a message, remove the cause and"
                  + " run `redeliver`, or run `drop-message`. If the numbers differ, see"
                  + " the finding messages-differ. For the cause `too-old`, see"
                  + " `old-messages`. A recording leader retries refused messages by itself, so"
                  + " refund one only after a successful drop.");
    }
    if (facts.oldestMillis() >= Posts.LATE_MILLIS) {
      findings
          .warning(
              Code.MESSAGES_WAITING,
              "%s between keys %s in the partitions that %s leads, the oldest for %s"
                  .formatted(
                      Words.count(facts.waiting(), "message"),
                      facts.waiting() == 1 ? "waits" : "wait",
                      node,
                      Words.time(facts.oldestMillis())))
          .at(node)
          .figure("messages", facts.waiting())
          .figure("oldestMillis", facts.oldestMillis())
          .report(
              "They are delivered as soon as the partitions of both keys can write, unless their"
                  + " pair is stalled. See to any findings about partitions, replicas and pairs."
                  + " If there are none, `stalled-pairs` names some keys with the cause `late`.");
    }
  }
}
