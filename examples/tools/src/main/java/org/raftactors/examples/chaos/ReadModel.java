package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.raftactors.examples.journal.History;

/**
 * The state of a projection of all accounts, with its offset. It judges each event: offsets rise,
 * no event comes twice, only events that may have been deleted are skipped, and each event
 * continues its account's history. Thread-safe by its monitor.
 */
final class ReadModel {

  private static final int MOST_VIOLATIONS = 1_000;

  private final Accounts accounts;
  private final History[] histories;
  private final List<String> violations = new ArrayList<>();
  private long offset;
  private long events;
  private long bytes;

  ReadModel(Accounts accounts) {
    this.accounts = accounts;
    this.histories = new History[accounts.size()];
    Arrays.fill(histories, History.EMPTY);
  }

  /** Takes a line with the offset, the account, the sequence number, token, hash and size. */
  synchronized void take(String line) {
    long[] field = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    int account = (int) field[1];
    History before = histories[account];
    History after = new History(field[2], field[4]);
    long skipped = after.events() - before.events() - 1;
    if (field[0] <= offset) {
      violation("the offset " + field[0] + " follows the offset " + offset);
    } else if (skipped < 0) {
      violation("account " + account + " has event " + after.events() + " after " + before);
    } else if (skipped > 0 && after.events() - 1 > accounts.deletable(account)) {
      violation("account " + account + " skips from " + before + " to " + after);
    } else if (skipped == 0 && !before.with(field[3], 1).equals(after)) {
      violation("account " + account + " continues " + before + " wrongly with " + line);
    }
    histories[account] = after;
    offset = field[0];
    events++;
    bytes += field[5];
  }

  private void violation(String text) {
    if (violations.size() < MOST_VIOLATIONS) {
      violations.add(text);
    }
  }

  /** Describes the accounts whose last answered history this model does not have. */
  synchronized List<String> differences() {
    return IntStream.range(0, histories.length)
        .filter(this::differs)
        .limit(MOST_VIOLATIONS)
        .mapToObj(i -> "account %d has %s, not %s".formatted(i, accounts.history(i), histories[i]))
        .toList();
  }

  private boolean differs(int account) {
    History answered = accounts.history(account);
    return !answered.equals(histories[account])
        && !(histories[account].events() < answered.events()
            && answered.events() <= accounts.deletable(account));
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  synchronized long offset() {
    return offset;
  }

  synchronized long events() {
    return events;
  }

  synchronized long bytes() {
    return bytes;
  }
}
