package org.raftactors.cluster.nodesim.clients;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.money.Pair;

/**
 * The operator who sees to the stalled pairs and suspended keys of one cluster, as the manual
 * describes. After a restore or a recovery, the operator starts no audit before a node has reported
 * the pairs whose numbers do not fit. Half of the operators read that report only at the end of the
 * run.
 */
final class PairOperator {

  /** A node pauses for up to a minute between its own attempts at an audit. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final String DIFFER = "messages-differ";

  /** Lets a slow command end. */
  private static final Duration GRANT = Duration.ofSeconds(15);

  private final Calls calls;
  private final Payments payments;
  private final Money money;
  private final RandomGenerator random;
  private final boolean isAttentive;
  private boolean isCareless;
  private boolean isAlerted;

  PairOperator(Calls calls, Payments payments) {
    this.calls = calls;
    this.payments = payments;
    this.money = calls.chronicle.money();
    this.random = calls.world.random("operator of the pairs of " + calls.chronicle.cluster());
    this.isAttentive = random.nextBoolean();
    this.isCareless = random.nextInt(3) > 0;
  }

  /** Makes one call during a storm. */
  void look() {
    NodeProcess at = calls.anyNode();
    if (at == null) {
      return;
    } else if (money.hasBadKeys() && random.nextInt(8) == 0) {
      calls.watch(resumeKeys(at, random.nextBoolean() ? GRANT : Duration.ZERO));
    } else if (isCareless && random.nextBoolean()) {
      makeAMistake(at);
    } else if (mayAudit() || !isAttentive) {
      calls.watch(listAndRepair(at, mayAudit() && random.nextInt(3) == 0));
    } else {
      calls.judge(findings(at), all -> isAlerted |= all.orElse(List.of()).contains(DIFFER));
    }
  }

  private boolean mayAudit() {
    return isAlerted || money.pairs().stream().noneMatch(Pair::awaitsRepair);
  }

  /** Names a pair that need not be stalled, and a message that need not be the next. */
  private void makeAMistake(NodeProcess at) {
    List<Pair> all = money.pairs().stream().filter(pair -> !payments.isForReminders(pair)).toList();
    List<Pair> busy = all.stream().filter(pair -> pair.missing().isPresent()).toList();
    List<Pair> pairs = busy.isEmpty() ? all : busy;
    Pair pair = pairs.isEmpty() ? null : pairs.get(random.nextInt(pairs.size()));
    if (pair == null || (pair.awaitsRepair() && !isAlerted)) {
      return;
    }
    long next = Math.max(1, pair.next() + random.nextInt(5) / 2 - random.nextInt(2));
    for (ClusterPartition home : at.partitions()) {
      if (SecondLedger.holds(home, pair.from())) {
        var item =
            new StalledPair(
                home.id(), pair.from(), pair.to(), true, 0, 0, 0, next, Optional.empty());
        calls.world.count("money: mistake of the operator");
        int mistake = random.nextInt(12);
        calls.watch(
            mistake == 11
                ? hold(at, pair, item)
                : resume(at, item, mistake % 3 == 0 && !pair.mayBeginAgain()));
      }
    }
  }

  private CompletableFuture<?> hold(NodeProcess at, Pair pair, StalledPair item) {
    pair.held();
    return ask(at, "holdPair", cluster -> cluster.holdPair(item));
  }

  /** Returns the list, or nothing if the node has not given one. */
  private CompletableFuture<Optional<List<StalledPair>>> listAndRepair(
      NodeProcess at, boolean audits) {
    long askedAt = calls.world.now();
    Function<RaftCluster, CompletionStage<List<StalledPair>>> question =
        audits ? RaftCluster::auditPairs : RaftCluster::stalledPairs;
    return ask(at, audits ? "auditPairs" : "stalledPairs", question)
        .thenApply(
            list -> {
              list.ifPresent(items -> money.listed(items, askedAt, audits));
              list.orElse(List.of()).forEach(item -> repair(at, item));
              return list;
            });
  }

  /** The message decides on the remedy, so the operator retries a call that has failed. */
  private void repair(NodeProcess at, StalledPair item) {
    Optional<String> refused =
        item.command()
            .map(command -> Order.parse(decoded(at, item, command)).id())
            .filter(id -> item.refused() && id.endsWith(Order.REFUSED));
    if (!item.refused() && !isAlerted) {
      return;
    } else if (!item.refused() && hasTakenEffect(item)) {
      calls.world.count(EndedKeys.HAD_ARRIVED);
      calls.watch(resume(at, item, true));
    } else if (refused.isEmpty() || (isCareless && random.nextInt(4) == 0)) {
      calls.watch(resume(at, item, false));
    } else if (refused.get().hashCode() % 2 == 0) {
      calls.watch(resume(at, item, true));
    } else {
      calls.world.count("money: cause of a refusal removed");
      calls.watch(
          payments
              .permit(at, item.to(), refused.get())
              .thenCompose(any -> resume(at, item, false)));
    }
  }

  /** A target that has forgotten its pair cannot tell, so the operator looks into its bookings. */
  private boolean hasTakenEffect(StalledPair item) {
    return money.pair(item.from(), item.to()).mayBeginAgain()
        && item.command().map(Order::parse).filter(money::hasBooked).isPresent();
  }

  /** A node that lacks the named application has no codec, so it shows a command's bytes. */
  private static String decoded(NodeProcess at, StalledPair item, String command) {
    boolean lacksCodec =
        SecondLedger.has(item.from())
            && !at.system().settings().config().hasPath(SecondLedger.SETTING);
    return lacksCodec
        ? new String(
            Base64.getDecoder().decode(command.substring("base64:".length())),
            StandardCharsets.UTF_8)
        : command;
  }

  /** A careless operator often makes the same call through a second node, at once or later. */
  private CompletableFuture<?> resume(NodeProcess at, StalledPair item, boolean drops) {
    if (isCareless && random.nextInt(3) == 0) {
      calls.world.after(
          Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(500)),
          () ->
              Optional.ofNullable(calls.anyNode())
                  .ifPresent(other -> calls.watch(resumeOnce(other, item, drops))));
    }
    return resumeOnce(at, item, drops);
  }

  private CompletableFuture<?> resumeOnce(NodeProcess at, StalledPair item, boolean drops) {
    Pair pair = money.pair(item.from(), item.to());
    long number = drops ? pair.numberOf(item) : 0;
    String call = drops ? "dropMessage" : "redeliver";
    calls.world.trace().add("operator", call + " " + item + " through " + at.process());
    pair.called(number);
    return ask(
            at,
            call,
            cluster ->
                drops ? cluster.dropMessage(item) : redeliver(cluster, item).thenApply(any -> true))
        .thenAccept(
            answer ->
                answer.ifPresent(
                    done -> {
                      calls.world.count("money: " + call + " says " + done);
                      if (done && item.tooOld()) {
                        calls.world.count(
                            drops ? "forgetting: too old message dropped" : EndedKeys.CONFIRMED);
                      }
                      pair.answered(number, done);
                    }));
  }

  /** The operator has looked for the effect of each message that was not merely refused. */
  private static CompletionStage<?> redeliver(RaftCluster cluster, StalledPair item) {
    return item.refused() ? cluster.redeliver(item) : cluster.redeliverOld(item);
  }

  /** Resumes the keys that a node reports as suspended, and gives these keys. */
  private CompletableFuture<Optional<List<String>>> resumeKeys(NodeProcess at, Duration grant) {
    return ask(at, "explain", RaftCluster::explain)
        .thenApply(
            answer ->
                answer.map(
                    explanation ->
                        explanation.findings().stream()
                            .filter(finding -> finding.code().equals("key-suspended"))
                            .map(finding -> resumeKey(at, finding, grant))
                            .toList()));
  }

  private String resumeKey(NodeProcess at, Finding finding, Duration grant) {
    String key = money.badKeyIn(finding).orElse("");
    if (key.isEmpty()) {
      calls.world.fail(HealthyKeys.JUDGE, "a key without a bad command is suspended: " + finding);
    }
    calls.world.trace().add("operator", "resumeKey " + key + " with " + grant);
    calls.judge(
        ask(at, "resumeKey", cluster -> cluster.resumeKey(finding.partitions().get(0), key, grant)),
        done ->
            calls.world.count(
                done.orElse(false) ? HealthyKeys.RESUMED : "suspension: key not resumed"));
    return key;
  }

  /** Returns the codes of a node's findings about messages. */
  private CompletableFuture<Optional<List<String>>> findings(NodeProcess at) {
    return ask(at, "explain", RaftCluster::explain)
        .thenApply(
            answer ->
                answer.map(
                    explanation ->
                        explanation.findings().stream()
                            .map(Finding::code)
                            .filter(code -> code.startsWith("messages-"))
                            .toList()));
  }

  /** The result is empty if the call has failed, and never comes if the process ends first. */
  private <T> CompletableFuture<Optional<T>> ask(
      NodeProcess at, String what, Function<RaftCluster, CompletionStage<T>> call) {
    return CompletableFuture.supplyAsync(() -> call.apply(at.node().cluster()), at.process())
        .thenCompose(stage -> stage)
        .handle(
            (answer, failure) -> {
              Throwable cause = Calls.causeOf(failure);
              if (cause instanceof NullPointerException
                  || cause instanceof IndexOutOfBoundsException) {
                calls.world.unexpected(cause);
              } else if (cause != null) {
                calls.world.trace().remark(at.process().name(), what + " fails: " + cause);
              }
              calls.world.count("money: " + what + (cause == null ? " answered" : " failed"));
              return Optional.ofNullable(answer);
            });
  }

  /** Repairs all pairs, and demands that they come to rest. The cluster must have healed. */
  void finish() {
    isCareless = false;
    for (Machine machine : calls.nodes()) {
      demand(() -> unreportedBy(machine));
    }
    // The judge of the hold needs a command that comes before the repair.
    for (Pair misfit : money.pairs().stream().filter(Pair::awaitsRepair).limit(1).toList()) {
      List.of(misfit.from(), misfit.to()).forEach(payments::isWritable);
    }
    isAlerted = true;
    demand(this::unrest);
  }

  private List<String> unreportedBy(Machine machine) {
    List<Pair> misfits = money.pairs().stream().filter(Pair::awaitsRepair).toList();
    if (misfits.isEmpty() || !calls.nodes().contains(machine)) {
      return List.of();
    } else if (await(findings(machine.process())).orElse(List.of()).contains(DIFFER)) {
      calls.world.count("money: node reports pairs that do not fit");
      return List.of();
    }
    return List.of(machine + " does not report that the numbers of " + misfits + " do not fit");
  }

  private List<String> unrest() {
    NodeProcess at = calls.anyNode();
    if (at != null && money.hasBadKeys()) {
      Optional<List<String>> suspended = await(resumeKeys(at, GRANT));
      if (!suspended.equals(Optional.of(List.of()))) {
        return List.of("the suspended keys are " + suspended);
      }
    }
    Optional<List<StalledPair>> listed =
        at == null ? Optional.empty() : await(listAndRepair(at, true));
    if (at == null || !listed.equals(Optional.of(List.of()))) {
      return List.of(listed.map(list -> "the audit lists " + list).orElse("the audit fails"));
    }
    Optional<List<StalledPair>> held = await(ask(at, "heldPairs", RaftCluster::heldPairs));
    if (!held.equals(Optional.of(List.of()))) {
      held.orElse(List.of()).forEach(item -> calls.watch(resume(at, item, false)));
      return List.of("the held pairs are " + held);
    }
    List<String> problems = new ArrayList<>();
    for (Pair pair : money.pairs()) {
      pair.missing().ifPresent(order -> problems.add(pair + " has not delivered " + order));
    }
    for (Machine machine : calls.nodes()) {
      if (problems.isEmpty() && machine.isUp()) {
        await(findings(machine.process()))
            .orElse(List.of("nothing"))
            .forEach(code -> problems.add(machine + " explains " + code));
      }
    }
    return problems;
  }

  private <T> Optional<T> await(CompletableFuture<Optional<T>> answer) {
    return calls.world.runUntil(answer::isDone, ANSWER) ? answer.join() : Optional.empty();
  }

  private void demand(Supplier<List<String>> problems) {
    long end = calls.world.now() + PATIENCE.toNanos();
    for (List<String> left = problems.get(); !left.isEmpty(); left = problems.get()) {
      if (calls.world.now() > end) {
        calls.world.fail(Money.JUDGE, left + ", although everything has healed");
      }
      calls.world.runFor(Duration.ofSeconds(2));
    }
  }
}
