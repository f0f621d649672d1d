package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.explain.CallFacts.Backlog;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;

/** Reports the calls that wait, with one finding for each kind and cause in the whole cluster. */
record CallRules(Survey survey, Findings findings) {

  private static final Duration LATE_WITH_A_CAUSE = Duration.ofSeconds(10);
  private static final Duration LATE = Duration.ofMinutes(1);

  private static final String HELD =
      "The cluster comes from a restore or a recovery, and attempts no call until you resume it";

  private record Advice(String cause, String remedy) {}

  static Stream<CallFacts> factsOf(Survey survey) {
    return survey.nodes().stream().flatMap(node -> survey.facts(node.id()).calls().stream());
  }

  void apply() {
    Map<List<String>, Backlog> backlogs = new LinkedHashMap<>();
    Map<PartitionId, NodeId> leaders = new HashMap<>();
    Map<String, List<NodeId>> failing = new TreeMap<>();
    for (MappedNode node : survey.nodes()) {
      Optional<CallFacts> own = survey.facts(node.id()).calls();
      for (Backlog each : own.map(CallFacts::backlogs).orElse(List.of())) {
        backlogs.merge(each.subject(), each, Backlog::plus);
        leaders.put(each.partition(), node.id());
      }
      own.flatMap(CallFacts::kinds).orElse(List.of()).stream()
          .filter(CallFacts.Kind::onlyFails)
          .forEach(
              it -> failing.computeIfAbsent(it.name(), any -> new ArrayList<>()).add(node.id()));
    }
    backlogs.values().stream()
        .filter(this::isLate)
        .forEach(each -> report(each, Objects.requireNonNull(leaders.get(each.partition()))));
    failing.values().removeIf(nodes -> 2 * nodes.size() >= survey.nodes().size());
    failing.forEach((kind, nodes) -> nodes.forEach(node -> reportFailures(kind, node)));
    if (backlogs.values().stream().noneMatch(each -> causeOf(each) == Cause.HELD)
        && factsOf(survey).anyMatch(facts -> facts.hasHandlers() && facts.awaitsResume())) {
      findings.warning(Code.CALLS_WAITING, HELD).report(howToResume());
    }
  }

  private void reportFailures(String kind, NodeId node) {
    String text =
        "The attempts of the kind %s keep failing or hanging on %s, but not on most nodes";
    findings
        .warning(Code.CALLS_FAIL_ON_NODE, text.formatted(LogText.key(kind), node))
        .at(node)
        .cause(kind)
        .report(
            "That node's log has the failures. Check its firewall, name resolution, credentials and"
                + " clock. Leader balancing moves its leaderships away, and lets it try again ten"
                + " minutes after its last failure. If balancing is off, drain the node.");
  }

  private boolean awaitsResume() {
    return factsOf(survey).anyMatch(CallFacts::awaitsResume);
  }

  private static Cause causeOf(Backlog backlog) {
    return Stream.of(Cause.values())
        .filter(each -> each.name().equals(backlog.cause()))
        .findFirst()
        .orElse(Cause.NONE);
  }

  private boolean isLate(Backlog backlog) {
    Cause cause = causeOf(backlog);
    boolean isWell = cause == Cause.NONE || cause == Cause.RATE_LIMITED;
    return (cause == Cause.HELD && awaitsResume())
        || backlog.ageMillis() >= (isWell ? LATE : LATE_WITH_A_CAUSE).toMillis();
  }

  private void report(Backlog backlog, NodeId leader) {
    Advice advice = adviceFor(backlog);
    String text =
        "%s of the kind %s %s, the oldest for %s. One belongs to the key %s of %s, which %s leads. %s"
            .formatted(
                Words.count(backlog.count(), "call"),
                LogText.key(backlog.kind()),
                backlog.count() == 1 ? "waits" : "wait",
                Words.time(backlog.ageMillis()),
                backlog.key(),
                backlog.partition(),
                leader,
                advice.cause());
    findings
        .warning(Code.CALLS_WAITING, text)
        .in(backlog.partition())
        .cause(backlog.subject())
        .figure("calls", backlog.count())
        .figure("oldestMillis", backlog.ageMillis())
        .report(advice.remedy() + " The command `calls` lists them, and `cancel-calls` ends them.");
  }

  private Advice adviceFor(Backlog backlog) {
    return switch (causeOf(backlog)) {
      case NONE ->
          new Advice(
              "No attempt has failed lately, but the calls wait for free places",
              "If their number keeps growing, give the kind more places with Calls.limit.");
      case FAILING ->
          new Advice("Attempts fail with " + backlog.exception(), howToRepair(backlog.exception()));
      case TIMING_OUT ->
          new Advice(
              "Attempts take longer than their timeout",
              "The attempts go on. Repair the called system, or raise the timeout with"
                  + " Calls.limit.");
      case HANGING_THREAD ->
          new Advice(
              "A handler has ignored its interruption, so its thread hangs and keeps its place",
              "Find the threads raft-call in a thread dump of the leader, and give the handler's"
                  + " client a timeout. A place is freed after a minute, but only for 128 such"
                  + " threads, and then only by a restart of that node.");
      case NO_HANDLER ->
          new Advice(
              "The leader has no handler for this kind",
              "Deploy a build whose Calls has this kind. Keep a retired kind until its last call"
                  + " has ended. A renamed kind keeps its old name, too, with a copy of its"
                  + " class.");
      case OUTCOMES_WAIT ->
          new Advice(
              "Hardly any attempt starts, because too many outcomes have not reached their keys",
              "See to any findings about the partition. If the keys refuse the outcomes, the"
                  + " command `stalled-pairs` lists them, so deploy a fix.");
      case KEY_HELD_BACK ->
          new Advice(
              "No attempt starts for a key that is suspended, or whose messages to itself are"
                  + " stalled",
              "See to the findings key-suspended and messages-stalled.");
      case PAST_DEADLINE ->
          new Advice(
              "No attempt starts for calls that are past their deadlines by the leader's clock,"
                  + " although the commands of these deadlines have not been sent",
              "If the finding clock-offset names the leader, set its clock right or drain it."
                  + " Otherwise see to any findings about the partition's scheduled commands.");
      case PAUSED ->
          new Advice(
              "An operator has paused this kind",
              "Run `unpause-calls %s`. Deadlines pass meanwhile."
                  .formatted(ShellWord.of(backlog.kind())));
      case RATE_LIMITED ->
          new Advice(
              "The calls wait for their leader's share of the kind's rate",
              "If their number keeps growing, raise Calls.rate as far as the called system"
                  + " allows.");
      case HELD -> adviceForHeldCalls();
      case SWITCHED_OFF ->
          new Advice(
              "The leader's settings switch its calls off",
              "Restart the nodes with raft-actors.background-work.calls set to on.");
    };
  }

  private Advice adviceForHeldCalls() {
    return awaitsResume()
        ? new Advice(HELD, howToResume())
        : new Advice(
            "Since its start, the leader has not caught up with the system partition, which says"
                + " whether calls are paused",
            "See to the findings about p0.");
  }

  private static String howToRepair(String exception) {
    return exception.equals(CodecException.class.getName())
        ? "The leader's build cannot read the stored requests, or its handler returns outcomes that"
            + " cannot be stored. The leader's log names the class and the rule. Deploy a fix, or"
            + " go back to the earlier build. The attempts go on until their deadlines."
        : "The leader's log has the stack trace. The attempts go on, so repair the called"
            + " system or the handler. A call that can never succeed ends only if its handler"
            + " returns, it is cancelled, or its deadline passes.";
  }

  private static String howToResume() {
    return "The old cluster may have made the same calls, so compare the lost period with the"
        + " records of the called systems. Then run `resume`, or call RaftCluster.resume."
        + " Deadlines pass meanwhile.";
  }
}
