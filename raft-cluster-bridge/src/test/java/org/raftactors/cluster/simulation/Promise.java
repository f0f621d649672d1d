package org.raftactors.cluster.simulation;

import java.util.function.Supplier;

/** Properties that every schedule must have. */
enum Promise {
  ONE_LEADER_PER_TERM,
  LEADER_COMPLETENESS,
  COMMITTED_ENTRIES_STAY,
  STATE_MACHINE_SAFETY,
  ACKNOWLEDGED_WRITES_STAY,
  IDS_ARE_GIVEN_ONCE,
  NO_EMPTY_START_UNDER_AN_OLD_ID,
  NEEDED_REPLICAS_STAY,
  ENOUGH_VOTERS,
  MEMBERS_CHANGE_BY_PLAN,
  RANGES_TILE_THE_KEY_SPACE,
  ONE_OWNER,
  GENERATIONS_GROW,
  READS_ARE_FRESH,
  MAP_FOLLOWS_THE_LOGS,
  EVERY_PLAN_ENDS,
  CONVERGENCE;

  void check(boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      throw new AssertionError(this + ": " + otherwise.get());
    }
  }
}
