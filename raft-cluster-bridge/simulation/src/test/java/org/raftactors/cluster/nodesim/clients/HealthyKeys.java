package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.money.Order;

/**
 * Judges that a bad command harms only its own key. The command gets some time to hold up its
 * partition. After that, another key of that partition must be served promptly, although nobody has
 * fixed anything. That key gets requests from the same caller, and messages from the same sender.
 *
 * <p>After the final healing, this judge sends one more bad command, which nobody fixes. After 7 s
 * for a request of a few seconds, and otherwise after 28 s, another key of the same partition must
 * get eight of twelve plain requests, requests with an id, and messages within 900 ms. A slow
 * message must then arrive with the time that the operator grants. The judge leaves out what the
 * manual does not promise: a hanging command that a sole voter cannot abort.
 */
public final class HealthyKeys {

  public static final String JUDGE = "healthy keys";

  /** Counts the bad commands beside which a healthy key was served. */
  public static final String SERVED = "healthy keys: served beside ";

  /** Counts the calls by which the operator has resumed a key. */
  public static final String RESUMED = "suspension: key resumed by the operator";

  /** A sole voter may run a slow message twice, since it first divides the delivery. */
  private static final Duration GRACE = Duration.ofSeconds(28);

  /** Lets a request of a few seconds run twice, as when a copy crosses the answer. */
  private static final Duration BRIEF_GRACE = Duration.ofSeconds(7);

  private static final Duration BETWEEN = Duration.ofMillis(900);
  private static final List<Flaw.Route> ROUTES =
      List.of(Flaw.Route.REQUEST, Flaw.Route.REQUEST_WITH_ID, Flaw.Route.MESSAGE);
  private static final int PROBES = 12;

  /** Even a healed cluster may change a leader. */
  private static final int MAY_BE_LATE = 4;

  private final Calls calls;
  private final Payments payments;
  private final Money money;
  private final RandomGenerator random;

  HealthyKeys(Calls calls, Payments payments) {
    this.calls = calls;
    this.payments = payments;
    this.money = payments.money();
    this.random = calls.world.random(JUDGE);
  }

  /** Sends a bad command, and fixes it in the end. All must have healed, and no pair be stalled. */
  void demandBeside(BadCommand command, PairOperator operator) {
    NodeProcess at = calls.anyNode();
    if (at == null) {
      return;
    }
    ClusterPartition partition =
        Collections.max(at.partitions(), Comparator.comparing(each -> accountsIn(each).size()));
    List<String> keys = accountsIn(partition);
    Flaw flaw = Flaw.draw(command.kind(), random);
    if (keys.size() < 2 || !isProtected(at, partition, flaw)) {
      calls.world.count("healthy keys: nothing is promised");
      return;
    }
    List<String> senders = new ArrayList<>(Bank.MAIN_ACCOUNTS);
    senders.removeAll(keys.subList(0, 2));
    String sender = senders.get(random.nextInt(senders.size()));
    Order bad = payments.sendBy(command.route(), at, sender, keys.get(0));
    money.spoil(bad, flaw);
    calls.world.trace().add(JUDGE, command.name() + ": " + bad);
    if (command.isBriefRequest()) {
      calls.world.runFor(BRIEF_GRACE); // A client that is otherwise idle sends the most copies.
    } else {
      for (long end = calls.world.now() + GRACE.toNanos(); calls.world.now() < end; ) {
        var unused = lateRoutes(at, sender, keys.get(1));
        calls.world.runFor(BETWEEN.multipliedBy(3));
      }
    }
    Map<Flaw.Route, Integer> late = new TreeMap<>();
    for (int i = 0; i < PROBES; i++) {
      lateRoutes(at, sender, keys.get(1)).forEach(route -> late.merge(route, 1, Integer::sum));
    }
    int runs = money.flaws().runsOf(bad);
    if (runs == 0 || !at.process().isAlive() || at.isStopping()) {
      calls.world.count("healthy keys: the command has not run, or its caller has ended");
    } else if (late.values().stream().anyMatch(count -> count > MAY_BE_LATE)) {
      calls.world.fail(
          JUDGE,
          "of %d commands for %s by each route, %s are late beside the %s %s, which has run %d times"
              .formatted(PROBES, keys.get(1), late, command.name(), bad, runs));
    } else {
      calls.world.count(SERVED + command.name());
      if (flaw.kind() == Flaw.Kind.SLOW) {
        operator.finish(); // With more time, a slow message must arrive without a fix.
      }
    }
    money.flaws().fix(bad);
  }

  private static List<String> accountsIn(ClusterPartition partition) {
    return Bank.MAIN_ACCOUNTS.stream().filter(key -> SecondLedger.holds(partition, key)).toList();
  }

  /** Tells whether the manual promises that the partition gets over such a command. */
  private static boolean isProtected(NodeProcess at, ClusterPartition partition, Flaw flaw) {
    boolean isAlone =
        partition.replicas().stream()
                .filter(each -> each.role() == ClusterPartition.Role.VOTER)
                .count()
            == 1;
    boolean hasTimeout =
        !at.system().settings().config().getString(BadCommand.TIMEOUT).equals("auto");
    boolean isAborted = hasTimeout && flaw.activity() != Flaw.Activity.COMPUTES;
    return switch (flaw.kind()) {
      case SLUGGISH, THROWING_LATE, SLOW -> true;
      case HANGING -> !isAlone || isAborted;
    };
  }

  /** Sends a command by each route, and returns the routes by which it was not applied in time. */
  private List<Flaw.Route> lateRoutes(Caller at, String sender, String key) {
    Map<Flaw.Route, Order> sent = new TreeMap<>();
    ROUTES.forEach(route -> sent.put(route, payments.sendBy(route, at, sender, key)));
    calls.world.runFor(BETWEEN);
    return ROUTES.stream().filter(route -> !money.hasBooked(sent.get(route))).toList();
  }
}
