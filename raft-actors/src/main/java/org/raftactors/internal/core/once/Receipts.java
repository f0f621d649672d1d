package org.raftactors.internal.core.once;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Outcome.Kind;

/** Outcomes that are kept for a time: those of requests with an id, or those of tickets. */
final class Receipts {

  /** One outcome. */
  static final class Receipt extends KeptResults.Holder implements OwnedRows.Row {
    final Key key;
    final Id owner;
    final long fingerprint;
    long expiresAt;

    /** Its place in the queue. A renewal leaves it there, since a removal takes linear time. */
    long queuedFor;

    Receipt(Key key, Id owner, long fingerprint, long expiresAt, Outcome outcome) {
      super(outcome);
      this.key = key;
      this.fingerprint = fingerprint;
      this.expiresAt = expiresAt;
      this.queuedFor = expiresAt;
      this.owner = owner;
    }

    @Override
    public Key key() {
      return key;
    }

    @Override
    public Id owner() {
      return owner;
    }
  }

  private final KeptResults results;
  private final OwnedRows<Receipt> byKey = new OwnedRows<>();
  private final PriorityQueue<Receipt> byExpiry =
      new PriorityQueue<>(1, Comparator.comparingLong(receipt -> receipt.queuedFor));

  Receipts(KeptResults results) {
    this.results = results;
  }

  int size() {
    return byKey.size();
  }

  /** Returns the time until the next outcome may expire, {@link Long#MAX_VALUE} without one. */
  long leftMillis(long clock) {
    return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.element().queuedFor - clock;
  }

  /** Returns the answer to a repeated request, or null if the key is unknown. */
  @Nullable Outcome find(Key key, Id owner, long fingerprint) {
    Receipt receipt = byKey.find(key, owner);
    if (receipt == null) {
      return null;
    }
    return receipt.fingerprint == fingerprint
        ? receipt.outcome()
        : Fingerprints.mismatch(receipt.fingerprint);
  }

  /** Keeps a known outcome until a time at least. */
  void renew(Key key, Id owner, long expiresAt) {
    Receipt receipt = Objects.requireNonNull(byKey.find(key, owner));
    receipt.expiresAt = Math.max(receipt.expiresAt, expiresAt);
  }

  void keep(Key key, Id owner, long fingerprint, long expiresAt, Outcome outcome) {
    Receipt receipt = new Receipt(key, owner, fingerprint, expiresAt, outcome);
    add(receipt);
    if (outcome.kind() == Kind.RESULT) {
      results.add(receipt);
    }
  }

  /** Adds rows to a table whose clock is at 0. Those that expire first lose their results first. */
  void keepAll(List<ExactlyOnceImage.ReceiptRow> rows) {
    rows.stream()
        .sorted(Comparator.comparingLong(ExactlyOnceImage.ReceiptRow::leftMillis))
        .forEach(
            row ->
                keep(row.key(), row.owner(), row.fingerprint(), row.leftMillis(), row.outcome()));
  }

  /** Adds a receipt, and leaves it to the caller to count its result. */
  void add(Receipt receipt) {
    byKey.add(receipt);
    byExpiry.add(receipt);
  }

  void expire(long clock) {
    while (!byExpiry.isEmpty() && byExpiry.element().queuedFor <= clock) {
      Receipt receipt = byExpiry.remove();
      if (receipt.expiresAt > clock) {
        receipt.queuedFor = receipt.expiresAt;
        byExpiry.add(receipt);
      } else {
        byKey.remove(receipt);
        results.remove(receipt);
      }
    }
  }

  List<ExactlyOnceImage.ReceiptRow> rows(long clock) {
    return byExpiry.stream()
        .map(
            r ->
                new ExactlyOnceImage.ReceiptRow(
                    r.key, r.owner, r.fingerprint, r.expiresAt - clock, r.outcome()))
        .toList();
  }
}
