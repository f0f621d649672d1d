package org.raftactors.examples.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.raftactors.examples.service.Request.Action;

/** A service that moves money, and the balances that its answers imply. */
public abstract class MoneyService extends ServiceWithLeaders {

  private static final int AUDIT_SECONDS = 120;

  private final long[] expected;

  /** Writes whose callers have given up, and which may have been applied. */
  private final List<Request> doubts = new ArrayList<>();

  private long transfers;

  MoneyService(String name, int accounts) {
    super(name, accounts);
    expected = new long[accounts];
  }

  /** Tells whether the payees of all accepted transfers have their money. */
  abstract boolean hasCredited();

  long acceptedTransfers() {
    return transfers;
  }

  public void awaitCredits() throws Exception {
    await("the credits of its transfers", this::hasCredited);
  }

  /** Repeats the writes in doubt with their ids. Transfers do not change the sum, so they stay. */
  public void settleDepositsAndWithdrawals() throws IOException {
    List<Request> open = doubts.stream().filter(each -> each.action() != Action.TRANSFER).toList();
    doubts.removeIf(each -> each.action() != Action.TRANSFER);
    ServiceLoad.decide(this, open);
  }

  /**
   * Returns the cents that were paid in, minus all balances. Waits for credits on their way.
   *
   * @param further the cents that were paid in without these callers
   */
  public long missingCents(long further) throws Exception {
    settleDepositsAndWithdrawals();
    long[] missing = new long[1];
    holdsWithin(
        AUDIT_SECONDS,
        () -> {
          missing[0] = further + LongStream.of(expected).sum() - LongStream.of(balances()).sum();
          return missing[0] == 0;
        });
    return missing[0];
  }

  /** Settles all writes in doubt, and describes each account whose balance is then not exact. */
  public List<String> wrongAccounts() throws Exception {
    List<Request> open = List.copyOf(doubts);
    doubts.clear();
    ServiceLoad.decide(this, open);
    List<String> wrong = new ArrayList<>();
    holdsWithin(
        AUDIT_SECONDS,
        () -> {
          long[] found = balances();
          wrong.clear();
          IntStream.range(0, found.length)
              .filter(i -> found[i] != expected[i])
              .forEach(i -> wrong.add("account" + i + " has " + found[i] + ", not " + expected[i]));
          return wrong.isEmpty();
        });
    return wrong;
  }

  private long[] balances() throws IOException {
    long[] balances = new long[accounts()];
    for (var each : forEach(accounts(), Action.READ, 0).entrySet()) {
      balances[each.getKey().account()] = tally(each.getValue());
    }
    return balances;
  }

  @Override
  void record(Request request, Answer last) {
    if (request.movesMoney() && !last.isDecided()) {
      doubts.add(request);
    } else if (request.movesMoney() && last.status() == 200) {
      int sign = request.action() == Action.DEPOSIT ? 1 : -1;
      expected[request.account()] += (long) sign * request.cents();
      if (request.action() == Action.TRANSFER) {
        expected[request.payee(accounts())] += request.cents();
        transfers++;
      }
    }
  }
}
