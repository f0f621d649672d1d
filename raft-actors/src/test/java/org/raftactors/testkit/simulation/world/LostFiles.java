package org.raftactors.testkit.simulation.world;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.testkit.simulation.check.Majority;

/** Draws which snapshots a start does not find, or not as they were. */
final class LostFiles {

  private LostFiles() {}

  static void draw(Node node, World world) {
    int chance = world.plan().parameters().snapshots().lost();
    for (long file : node.files().indexes()) {
      SnapshotFile before = node.files().read(file);
      if (before != null && node.snapshotRandom().nextInt(1000) < chance) {
        node.files().spoil(file, node.snapshotRandom().nextBoolean());
        if (Start.isMissing(node) && !mayLoseState(node, world)) {
          node.files().save(before);
        } else if (world.isTracing()) {
          world.trace(node, "has lost snapshot " + file);
        }
        if (Start.isMissing(node)) {
          world.controllers().stateLost(node);
        }
      }
    }
  }

  /**
   * Returns whether this replica may lose its state. A majority of the voters must keep theirs:
   * otherwise nobody could restore it, and nobody could lead any more.
   */
  private static boolean mayLoseState(Node node, World world) {
    for (Configuration members : world.membersInForce()) {
      if (members.isVoter(node.id())
          && !Majority.passes(members, voter -> !voter.equals(node.id()) && has(voter, world))) {
        return false;
      }
    }
    return true;
  }

  /** Tells whether a voter has its state, and has not lost its disk. */
  static boolean has(ReplicaId voter, World world) {
    Node node = world.node((int) voter.value() - 1);
    return !Start.isMissing(node) && world.lostDisks().remembers(node);
  }
}
