package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.mail.Mail;
import org.raftactors.cluster.nodesim.mail.Mailroom;

/** The clients that let the mailboxes of one cluster send messages through their outbox. */
final class Letters {

  private static final Duration ANSWER = Duration.ofSeconds(30);

  private final Calls calls;
  private final Mail mail;
  private final RandomGenerator random;
  private boolean loading;
  private int letters;

  Letters(Calls calls) {
    this.calls = calls;
    this.mail = calls.chronicle.mail();
    this.random = calls.world.random("letters of " + calls.chronicle.cluster());
    next();
  }

  void load(boolean on) {
    loading = on;
  }

  /** Few pairs are used, and some letters come in a row, so that several of a pair wait. */
  private void next() {
    calls.world.after(Duration.ofMillis(random.nextInt(1_000)), this::next);
    Caller at = loading ? calls.anyCaller(random) : null;
    List<String> all = Mailroom.MAILBOXES;
    int sender = random.nextInt(all.size());
    String from = all.get(sender);
    String to = all.get((sender + random.nextInt(3)) % all.size());
    for (int left = random.nextInt(6) == 0 ? 4 : 1; left > 0 && at != null; left--) {
      String id = calls.chronicle.cluster() + ++letters;
      String asks = random.nextInt(5) == 0 ? Mailroom.ASKS : "";
      calls.watch(propose(at, from, from + " " + to + " " + id + asks));
    }
  }

  private CompletableFuture<ProposalResult<String>> propose(
      Caller at, String mailbox, String command) {
    return calls.call(at, command, () -> at.client(mailbox).propose(mailbox, command));
  }

  /**
   * Demands that all messages are settled. No fault may last. A mailbox that a node cannot write
   * excuses all pairs, since its messages delay the other messages (see Outbox).
   */
  void demandArrivals() {
    if (mail.isInherited()) {
      return;
    }
    calls.world.count("outbox: arrivals demanded in a calm");
    if (!calls.await(() -> mail.missing().isEmpty(), Progress.PATIENCE)) {
      List<String> missing = mail.missing();
      List<Machine> nodes = calls.nodes();
      if (!nodes.isEmpty() && nodes.stream().allMatch(this::writesAllMailboxes)) {
        calls.world.fail(Mail.JUDGE, "the journals lack " + missing + " in a calm");
      }
    }
  }

  private boolean writesAllMailboxes(Machine machine) {
    return Mailroom.MAILBOXES.stream()
        .allMatch(each -> machine.isUp() && waitingIn(machine.process(), each).isPresent());
  }

  private Optional<String> waitingIn(NodeProcess at, String mailbox) {
    return await(propose(at, mailbox, mailbox))
        .map(result -> result instanceof ProposalResult.Committed<String> c ? c.result() : null);
  }

  /**
   * Demands that no message waits, and that an audit lists no pair. After a restore or a recovery,
   * the operator first repairs the listed pairs. The cluster must have healed.
   */
  void finish() {
    long end = calls.world.now() + Progress.PATIENCE.multipliedBy(2).toNanos();
    for (List<String> left = unrest(); !left.isEmpty(); left = unrest()) {
      if (calls.world.now() > end) {
        calls.world.fail(Mail.JUDGE, left + ", although everything has healed");
      }
      calls.world.runFor(Duration.ofSeconds(2));
    }
    calls.world.count("outbox: at rest");
  }

  private List<String> unrest() {
    NodeProcess at = calls.anyNode();
    if (at == null) {
      return List.of("no node serves");
    }
    List<String> problems = new ArrayList<>();
    mail.missing().forEach(line -> problems.add("the journals lack " + line));
    RaftCluster cluster = at.node().cluster();
    List<StalledPair> listed = ask(at, cluster::auditPairs).orElse(null);
    if (listed == null) {
      problems.add("the audit fails");
    } else if (!listed.isEmpty() && !mail.mayNeedRepairs()) {
      calls.world.fail(Mail.JUDGE, "an audit lists " + listed + ", although nothing was lost");
    } else {
      for (StalledPair pair : listed) {
        problems.add("the audit lists " + pair);
        ask(at, () -> cluster.redeliverOld(pair))
            .ifPresent(done -> calls.world.count("outbox: repair"));
      }
    }
    for (String mailbox : Mailroom.MAILBOXES) {
      String waiting = waitingIn(at, mailbox).orElse("unknown");
      if (!waiting.equals("0")) {
        problems.add(mailbox + " has " + waiting + " waiting messages");
      }
    }
    return problems;
  }

  private <T> Optional<T> ask(NodeProcess at, Supplier<CompletionStage<T>> question) {
    return await(
        CompletableFuture.supplyAsync(question, at.process())
            .thenCompose(stage -> stage)
            .exceptionally(
                failure -> {
                  calls.world.trace().remark(at.process().name(), "the operator gets " + failure);
                  return null;
                }));
  }

  private <T> Optional<T> await(CompletableFuture<T> answer) {
    calls.world.runUntil(answer::isDone, ANSWER);
    return Optional.ofNullable(answer.getNow(null));
  }
}
