package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.ProviderFault;
import org.raftactors.cluster.nodesim.calls.Retries;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.internal.core.step.StepBound;

/**
 * Lets one or three keys of a healed cluster make many calls that hang or fail. It judges that the
 * call of each other key is attempted within ten seconds.
 *
 * <p>A node can tell a bad key only after a failure. So the time begins anew whenever a node
 * attempts a bad key that has not failed there. Retries get every fourth start, so it also begins
 * anew when such a start takes a kind's only place. A call is excused if any leader has changed.
 *
 * <p>The call is itself a retry if an earlier failure has marked its key at the leader, or if a
 * lowered line has left it on disk. Where the bad keys can use up the places for retries or the
 * rate, it must take turns with them. Its time then begins anew while they hold those places, but
 * only a few of their retries may pass it. Calls on disk have no such bound. After a minute every
 * call is on disk, and need only end when the fault has ended.
 */
public final class BadCustomers {

  /** Decides whether a run ends with bad customers, which is otherwise drawn. */
  public static final String SETTING = "simulation.bad-customers";

  /** Counts the healthy calls that were attempted in time. */
  public static final String PROMPT = "calls: healthy call attempted beside bad keys";

  private static final String IN_ITS_TURN = "calls: retry attempted in its turn among bad keys";

  /** Has the value that the run has drawn for the product's bound of this name. */
  private static final StepBound LINE = new StepBound("calls in a line", 1_000, 1);

  private static final Duration YOUNG = Duration.ofMinutes(1);
  private static final Duration WITHIN = Duration.ofSeconds(10);
  private static final Duration BETWEEN = Duration.ofSeconds(2);
  private static final int BAD_CALLS = 60;

  private record Replica(NodeProcess node, PartitionStatus status) {
    boolean holds(String key) {
      return node.state().partitionOf(key).id().equals(status.partition());
    }
  }

  private final Calls calls;
  private final Payments payments;
  private final Provider provider;
  private final CallHistory history;
  private final RandomGenerator random;

  BadCustomers(Calls calls, Payments payments, Provider provider) {
    this.calls = calls;
    this.payments = payments;
    this.provider = provider;
    this.history = payments.money().calls();
    this.random = calls.world.random("bad customers of " + calls.chronicle.cluster());
  }

  /** No call of the kind may be pending or held. The bad keys' calls are left as a backlog. */
  void demandPromptAttempts(String kind) {
    List<String> keys = new ArrayList<>(Bank.ACCOUNTS);
    Collections.shuffle(keys, new Random(random.nextLong()));
    List<String> bad = keys.subList(0, random.nextInt(3) == 0 ? 3 : 1);
    ProviderFault fault =
        random.nextInt(4) == 0 ? ProviderFault.PROVIDER_FAILS : ProviderFault.PROVIDER_HANGS;
    calls.world.trace().add("schedule", fault + " for " + bad + ", which call " + kind);
    Runnable end = provider.sufferFor(bad, fault);
    for (int i = 0; i < BAD_CALLS; i++) {
      calls.watch(send(newCall(bad.get(i % bad.size()), kind)));
    }
    for (String healthy : keys.subList(bad.size(), keys.size())) {
      calls.watch(send(newCall(bad.get(0), kind)));
      calls.world.runFor(BETWEEN);
      if (!payments.money().pair(healthy, healthy).mayStall()
          && !demandAnAttempt(newCall(healthy, kind), bad)) {
        break;
      }
    }
    end.run();
  }

  /** Returns false if the call still waits as a retry, where it would delay the next key's call. */
  private boolean demandAnAttempt(Order order, List<String> bad) {
    List<Replica> before = replicas();
    Optional<Retries> atLeader = retriesAtLeader(before, order);
    boolean isMarked = atLeader.filter(it -> it.mayMark(order.account())).isPresent();
    // A key gets room only while it holds less than is free, so n keys fill at most 2^n - 1.
    boolean mayBeOnDisk =
        LINE.get() < 1 << bad.size()
            && (isMarked || atLeader.filter(it -> !bad.stream().allMatch(it::marks)).isPresent());
    Optional<Retries> rivals =
        atLeader.filter(it -> (isMarked || mayBeOnDisk) && it.areScarceBeside(bad.size()));
    calls.await(send(order)::isDone, Calls.DEADLINE);
    CallHistory.Call call = history.of(order).orElse(null);
    if (call == null) {
      return true;
    }
    long madeAt = calls.world.now();
    int mostTurns = mayBeOnDisk ? Integer.MAX_VALUE : turnsOf(bad.size());
    int startsBefore = rivals.map(Retries::badStarts).orElse(0);
    for (long since = madeAt; !call.wasAttempted(); calls.world.runFor(Duration.ofMillis(100))) {
      since = Math.max(since, provider.excusedAttemptAt());
      int turns = rivals.map(Retries::badStarts).orElse(0) - startsBefore;
      since = Math.max(since, rivals.map(Retries::takenAt).orElse(since));
      if (turns > mostTurns) {
        failUnlessALeaderChanged(before, call, turns + " retries", bad);
        return true;
      } else if (calls.world.now() >= since + WITHIN.toNanos()) {
        failUnlessALeaderChanged(before, call, "more than " + WITHIN, bad);
        return true;
      } else if (rivals.isPresent() && calls.world.now() >= madeAt + YOUNG.toNanos()) {
        calls.world.count("excused: a retry has grown old while bad keys held its places");
        return false;
      }
    }
    boolean isLate =
        calls.world.now() > Math.max(madeAt, provider.excusedAttemptAt()) + WITHIN.toNanos();
    calls.world.count(isLate ? IN_ITS_TURN : PROMPT);
    return true;
  }

  /**
   * Returns the most retries of one or three bad keys that may pass a young retry. Partitions take
   * turns, and so do their keys, which lets one or five young retries pass. A call from disk may
   * start before each of those, and before the waiting retry.
   */
  private static int turnsOf(int badKeys) {
    return 2 * (2 * badKeys - 1) + 1;
  }

  private void failUnlessALeaderChanged(
      List<Replica> before, CallHistory.Call call, String wait, List<String> bad) {
    if (terms(before).equals(terms(replicas()))) {
      calls.world.fail(CallHistory.JUDGE, call + " waits for " + wait + " beside the keys " + bad);
    } else {
      calls.world.count("excused: a healthy call has waited while a leader changed");
    }
  }

  private Optional<Retries> retriesAtLeader(List<Replica> replicas, Order order) {
    return replicas.stream()
        .filter(it -> it.status().role() == Role.LEADER && it.holds(order.account()))
        .max(Comparator.comparingLong(it -> it.status().term()))
        .flatMap(it -> provider.retriesOf(it.node().process(), order.other()));
  }

  private List<Replica> replicas() {
    List<Replica> replicas = new ArrayList<>();
    for (Machine machine : calls.nodes()) {
      NodeProcess at = machine.process();
      if (at != null) {
        var asked = calls.call(at, "partitions", () -> at.node().partitions());
        calls.world.runUntil(asked::isDone, Calls.DEADLINE);
        asked.getNow(List.of()).forEach(each -> replicas.add(new Replica(at, each)));
      }
    }
    return replicas;
  }

  private static List<String> terms(List<Replica> replicas) {
    return replicas.stream()
        .map(it -> it.node().process() + " " + it.status().partition() + " " + it.status().term())
        .sorted()
        .toList();
  }

  private Order newCall(String key, String kind) {
    return new Order(key, Order.Kind.CALL, payments.newId(), 0, kind);
  }

  private CompletableFuture<Boolean> send(Order order) {
    NodeProcess at = calls.anyNode();
    return at == null ? CompletableFuture.completedFuture(false) : payments.send(at, order);
  }
}
