package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.ProviderFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.Order;

/**
 * Lets one or three keys of a healed cluster make many calls that hang or fail. It judges that the
 * call of each other key is attempted within ten seconds.
 *
 * <p>A node can tell a bad key only after a failure. So the time begins anew whenever a node
 * attempts a bad key that has not failed there. Retries get every fourth start, so it also begins
 * anew when such a start takes a kind's only place. A call is excused if any leader has changed.
 */
public final class BadCustomers {

  /** Decides whether a run ends with bad customers, which is otherwise drawn. */
  public static final String SETTING = "simulation.bad-customers";

  /** Counts the healthy calls that were attempted in time. */
  public static final String PROMPT = "calls: healthy call attempted beside bad keys";

  private static final Duration WITHIN = Duration.ofSeconds(10);
  private static final Duration BETWEEN = Duration.ofSeconds(2);
  private static final int BAD_CALLS = 60;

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
      if (!payments.money().pair(healthy, healthy).mayStall()) {
        demandAnAttempt(newCall(healthy, kind), bad);
      }
    }
    end.run();
  }

  private void demandAnAttempt(Order order, List<String> bad) {
    List<String> terms = terms();
    calls.await(send(order)::isDone, Calls.DEADLINE);
    CallHistory.Call call = history.of(order).orElse(null);
    if (call == null) {
      return;
    }
    long madeAt = calls.world.now();
    while (!call.wasAttempted()
        && calls.world.now() < Math.max(madeAt, provider.excusedAttemptAt()) + WITHIN.toNanos()) {
      calls.world.runFor(Duration.ofMillis(100));
    }
    if (call.wasAttempted()) {
      calls.world.count(PROMPT);
    } else if (terms.equals(terms())) {
      calls.world.fail(
          CallHistory.JUDGE, call + " waits for more than " + WITHIN + " beside the keys " + bad);
    } else {
      calls.world.count("excused: a healthy call has waited while a leader changed");
    }
  }

  /** Lists the term of each replica. */
  private List<String> terms() {
    List<String> terms = new ArrayList<>();
    for (Machine machine : calls.nodes()) {
      NodeProcess at = machine.process();
      if (at != null) {
        var asked = calls.call(at, "partitions", () -> at.node().partitions());
        calls.world.runUntil(asked::isDone, Calls.DEADLINE);
        for (PartitionStatus each : asked.getNow(List.of())) {
          terms.add(at.process() + " " + each.partition() + " " + each.term());
        }
      }
    }
    return terms.stream().sorted().toList();
  }

  private Order newCall(String key, String kind) {
    return new Order(key, Order.Kind.CALL, payments.newId(), 0, kind);
  }

  private CompletableFuture<Boolean> send(Order order) {
    NodeProcess at = calls.anyNode();
    return at == null ? CompletableFuture.completedFuture(false) : payments.send(at, order);
  }
}
