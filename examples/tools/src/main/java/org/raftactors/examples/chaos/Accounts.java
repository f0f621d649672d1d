package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.journal.AccountKind;
import org.raftactors.examples.journal.History;

/**
 * What the runner knows of each account of the journal's workload. An account has one request at a
 * time, and appends only at the length that the request names. So its history is the last history
 * that it answered with, or that history with exactly one of the unanswered requests. Thread-safe
 * by its monitor.
 */
final class Accounts {

  static final int BUSY = 4;

  /** A request that has been sent. A count of 0 only reads. */
  record Request(int account, long after, long token, int count, boolean deletes) {}

  private static final class Known {
    History history = History.EMPTY;
    @Nullable List<History> possible;
    long deletable;
    boolean inUse;
  }

  private final Known[] known;

  Accounts(int count) {
    known = new Known[count];
    for (int i = 0; i < count; i++) {
      known[i] = new Known();
    }
  }

  int size() {
    return known.length;
  }

  /** The accounts below this number have a retention. */
  int retaining() {
    return BUSY + known.length / 200 + 1;
  }

  AccountKind kind(int account) {
    return account < BUSY
        ? AccountKind.BUSY
        : account < retaining() ? AccountKind.REGULAR : AccountKind.PLAIN;
  }

  /** Notes a request before it is sent. There is none while the account has another request. */
  synchronized Optional<Request> begin(int account, long token, int count, boolean deletes) {
    Known one = known[account];
    if (one.inUse) {
      return Optional.empty();
    }
    one.inUse = true;
    if (count > 0) {
      History next = one.history.with(token, count);
      if (one.possible == null) {
        one.possible = new ArrayList<>();
      }
      one.possible.add(next);
      int retained = kind(account).retained();
      if (deletes || retained > 0) {
        one.deletable = Math.max(one.deletable, next.events() - retained);
      }
    }
    return Optional.of(new Request(account, one.history.events(), token, count, deletes));
  }

  /** Ends a request whose outcome stays open. */
  synchronized void unanswered(Request request) {
    known[request.account()].inUse = false;
  }

  /** Ends a request, and returns the violation if the answer cannot be true. */
  synchronized Optional<String> answered(Request request, History answer) {
    Known one = known[request.account()];
    one.inUse = false;
    if (request.count() == 0 && answer.equals(one.history)) {
      return Optional.empty();
    }
    List<History> possible = one.possible == null ? List.of() : one.possible;
    History before = one.history;
    one.history = answer;
    one.possible = null;
    return possible.contains(answer)
        ? Optional.empty()
        : Optional.of(
            "account %d answered with %s, but it had %s, and its open requests allow %s"
                .formatted(request.account(), answer, before, possible));
  }

  synchronized History history(int account) {
    return known[account].history;
  }

  /** The highest sequence number that the account may have deleted. */
  synchronized long deletable(int account) {
    return known[account].deletable;
  }
}
