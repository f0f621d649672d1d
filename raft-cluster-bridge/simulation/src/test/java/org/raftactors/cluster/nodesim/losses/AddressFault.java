package org.raftactors.cluster.nodesim.losses;

import java.util.function.BiPredicate;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults after which another process, or none, listens at the address of a node. */
public enum AddressFault implements Action {
  /** A node moves to a new address, or to an address that another node has left. */
  NEW_ADDRESS(Addresses::moveOne),
  /** A node moves to a new address, and another node takes its old address at once. */
  TAKEN_ADDRESS(Addresses::takeOver),
  /** All nodes move, to new addresses or each to the address of the next node. */
  NEW_ADDRESSES(Addresses::moveAll),
  /** A second cluster starts, empty or from a backup, at the address of a node. */
  SECOND_CLUSTER(Addresses::lendToSecondCluster);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final BiPredicate<Addresses, Occasion> fault;

  AddressFault(BiPredicate<Addresses, Occasion> fault) {
    this.fault = fault;
  }

  @Override
  public boolean perform(Occasion on) {
    return fault.test(on.site().part(Losses.class).addresses(), on);
  }
}
