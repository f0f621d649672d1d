package org.raftactors.core.hosted;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.hosted.Outcome.Kind;

/** Outcomes that are kept for a time: those of requests with an id, or those of tickets. */
final class Receipts {

  /** One outcome. */
  static final class Receipt extends KeptResults.Holder {
    final Key key;
    final long fingerprint;
    final long expiresAt;

    Receipt(Key key, long fingerprint, long expiresAt, Outcome outcome) {
      super(outcome);
      this.key = key;
      this.fingerprint = fingerprint;
      this.expiresAt = expiresAt;
    }
  }

  private final KeptResults results;
  private final Map<Key, Receipt> byKey = new HashMap<>();
  private final PriorityQueue<Receipt> byExpiry =
      new PriorityQueue<>(1, Comparator.comparingLong(receipt -> receipt.expiresAt));

  Receipts(KeptResults results) {
    this.results = results;
  }

  int size() {
    return byKey.size();
  }

  /** Returns the answer to a repeated request, or null if the key is unknown. */
  @Nullable Outcome find(Key key, long fingerprint) {
    Receipt receipt = byKey.get(key);
    if (receipt == null) {
      return null;
    }
    return receipt.fingerprint == fingerprint ? receipt.outcome() : Outcome.of(Kind.MISMATCH);
  }

  void keep(Key key, long fingerprint, long expiresAt, Outcome outcome) {
    Receipt receipt = new Receipt(key, fingerprint, expiresAt, outcome);
    add(receipt);
    if (outcome.kind() == Kind.RESULT) {
      results.add(receipt);
    }
  }

  /** Adds rows to a table whose clock is at 0. Those that expire first lose their results first. */
  void keepAll(List<HostedImage.ReceiptRow> rows) {
    rows.stream()
        .sorted(Comparator.comparingLong(HostedImage.ReceiptRow::leftMillis))
        .forEach(row -> keep(row.key(), row.fingerprint(), row.leftMillis(), row.outcome()));
  }

  /** Adds a receipt, and leaves it to the caller to count its result. */
  void add(Receipt receipt) {
    if (byKey.putIfAbsent(receipt.key, receipt) != null) {
      throw new IllegalArgumentException(receipt.key + " is there twice");
    }
    byExpiry.add(receipt);
  }

  void expire(long clock) {
    while (!byExpiry.isEmpty() && byExpiry.element().expiresAt <= clock) {
      Receipt receipt = byExpiry.remove();
      byKey.remove(receipt.key);
      results.remove(receipt);
    }
  }

  List<HostedImage.ReceiptRow> rows(long clock) {
    return byExpiry.stream()
        .map(
            r -> new HostedImage.ReceiptRow(r.key, r.fingerprint, r.expiresAt - clock, r.outcome()))
        .toList();
  }
}
