package org.raftactors.examples.billing;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.raftactors.examples.billing.Protocol.Charge;
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Settle;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.examples.billing.provider.Records.Entry;

/** The provider without HTTP. Where the real provider never answers, this one throws. */
final class FakePayments implements Payments {

  final Records records;

  /** Chooses the treatment of a request by its reference. */
  Function<String, Mode> modes = reference -> Mode.WORKS;

  FakePayments(Records records) {
    this.records = records;
  }

  /** Relies on the idempotency key alone, so that the tests see what the deadlines prevent. */
  @Override
  public Outcome charge(Charge it) throws IOException {
    String purpose = it.customer() + "/" + it.invoice();
    return serve(
        it.reference(),
        mode ->
            records.decide(new Entry(it.reference(), purpose, it.cents(), mode != Mode.DECLINES)));
  }

  @Override
  public Outcome settle(Settle it) throws IOException {
    return serve(it.reference(), mode -> records.settle(it.reference()));
  }

  private Outcome serve(String reference, Function<Mode, Entry> work) throws IOException {
    Mode mode = modes.apply(reference);
    if (mode == Mode.FAILS || mode == Mode.HANGS) {
      throw new IOException("the provider has done nothing");
    }
    Entry entry = work.apply(mode);
    if (mode == Mode.LOSES_ANSWERS) {
      throw new IOException("the answer is lost");
    }
    return entry.paid() ? Outcome.PAID : Outcome.NOT_PAID;
  }

  /** Returns what each payment was for, such as {@code ann/news/0}. */
  List<String> paid() {
    return records.paid().stream().map(Entry::purpose).toList();
  }
}
