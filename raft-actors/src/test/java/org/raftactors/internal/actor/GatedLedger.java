package org.raftactors.internal.actor;

import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.core.membership.ReplicaId;

/** A ledger whose calls can be held up. */
final class GatedLedger extends Ledger {

  private volatile @Nullable Gate applies;
  private volatile @Nullable Gate queries;

  /** Of a replica whose partition was made with these ledgers. */
  static GatedLedger of(TestPartition partition, ReplicaId id) {
    return (GatedLedger) partition.ledger(id);
  }

  /** Holds up commands from now on, until the gate is opened. */
  Gate holdApplies() {
    Gate gate = new Gate();
    applies = gate;
    return gate;
  }

  /** Holds up queries from now on, until the gate is opened. */
  Gate holdQueries() {
    Gate gate = new Gate();
    queries = gate;
    return gate;
  }

  @Override
  public synchronized String apply(ApplyContext context, String command) {
    Gate.pass(applies);
    return super.apply(context, command);
  }

  @Override
  public synchronized String query(String query) {
    Gate.pass(queries);
    return super.query(query);
  }
}
