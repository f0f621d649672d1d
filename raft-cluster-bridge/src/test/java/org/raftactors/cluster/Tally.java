package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.util.concurrent.CompletionStage;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** Counters by name. A command adds one, and returns the count followed by its type name. */
final class Tally implements StateMachine<String, String, String> {
  static final RaftApplication<String, String, String> APPLICATION =
      RaftApplication.of(Register.APPLICATION.codecs(), partition -> new Tally());

  private final StateMachine<String, String, String> counts;

  Tally() {
    this(new Register());
  }

  private Tally(StateMachine<String, String, String> counts) {
    this.counts = counts;
  }

  @Override
  public String apply(ApplyContext context, String name) {
    long count = Long.parseLong(query(name)) + 1;
    counts.apply(context, name + "=" + count);
    return count + context.typeName().orElse("");
  }

  @Override
  public String query(String name) {
    return counts.query(name).replace("(none)", "0");
  }

  @Override
  public SnapshotView snapshot() {
    return counts.snapshot();
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    counts.restore(in);
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Tally split(KeyRange moving) {
    return new Tally(counts.split(moving));
  }

  @Override
  public void merge(StateMachine<String, String, String> other) {
    counts.merge(((Tally) other).counts);
  }

  /** Awaits an outcome that must be committed. */
  static <V> V committed(CompletionStage<ProposalResult<V>> stage) {
    ProposalResult<V> outcome = done(stage);
    assertThat(outcome).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<V>) outcome).result();
  }
}
