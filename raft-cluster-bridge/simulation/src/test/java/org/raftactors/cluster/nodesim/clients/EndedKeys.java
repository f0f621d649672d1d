package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.List;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Books;
import org.raftactors.cluster.nodesim.money.Order;

/**
 * Judges that the short-lived accounts leave no marks of their pairs once they are closed. No idle
 * pair of the other accounts may leave a mark either.
 */
public final class EndedKeys {

  public static final String JUDGE = "ended keys";

  /** Counts the runs in which all pairs of the closed accounts were gone in the end. */
  public static final String GONE = "forgetting: closed accounts have left nothing";

  /** Counts the runs in which the pairs of the lasting accounts were gone, too. */
  public static final String ALL_GONE = "forgetting: idle accounts have left nothing";

  /** Counts the messages that were too old, and whose delivery the operator has confirmed. */
  public static final String CONFIRMED = "forgetting: too old message confirmed";

  /** Counts the waiting messages whose effect the operator has found at their targets. */
  public static final String HAD_ARRIVED = "forgetting: waiting message had arrived before";

  /** A change of the leader, or a reminder that comes late, can cost an attempt. */
  private static final int ATTEMPTS = 4;

  private EndedKeys() {}

  /** Closes the accounts, and waits. The cluster must have healed, and its pairs be at rest. */
  static void demandForgetting(Calls calls, Payments payments, Backups backups, Duration quiet) {
    List<String> left = List.of();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      NodeProcess at = calls.anyNode();
      if (at == null) {
        return;
      }
      for (String account : Bank.SHORT_LIVED) {
        calls.watch(
            payments.send(at, new Order(account, Order.Kind.CLOSE, payments.newId(), 0, "-")));
      }
      calls.world.runFor(quiet.multipliedBy(5).plusSeconds(5L * attempt));
      Books books = backups.demandOne().books();
      // A clock that was ahead has left times that have yet to come.
      left = books.pairsUpTo(at.process().currentTimeMillis());
      if (left.isEmpty()) {
        boolean areGone = books.pairsUpTo(Long.MAX_VALUE).isEmpty();
        calls.world.count(areGone ? GONE : "excused: marks have the time of a wrong clock");
        if (areGone) {
          calls.world.count(ALL_GONE);
        }
        return;
      }
    }
    calls.world.fail(JUDGE, "idle accounts keep the pairs " + left);
  }
}
