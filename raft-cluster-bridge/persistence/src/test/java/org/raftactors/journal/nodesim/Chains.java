package org.raftactors.journal.nodesim;

import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Entities in different processes that write one after the other, each when the entity before it
 * has its acknowledgement. So each event has a cause that the journal does not know. Few other
 * writes would meet the short pause of a restore point, so a chain is aimed at the next pause.
 */
final class Chains {

  private static final int ENTITIES = 4;
  private static final int LINKS = 6;

  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final RandomGenerator random;
  private final long longestLeadNanos;
  private final Instance[] instances = new Instance[ENTITIES];
  private boolean isLoading;

  Chains(World world, Hosts hosts, Entities entities, long networkNanos) {
    this.world = world;
    this.hosts = hosts;
    this.entities = entities;
    this.random = world.random("chains");
    this.longestLeadNanos = 5_000_000 + 4 * networkNanos;
  }

  void load(boolean on) {
    isLoading = on;
  }

  /** Begins a chain shortly before the point that follows the point of this instant. */
  void aimAfter(long instant) {
    long due = instant + Points.EVERY.toNanos() - random.nextLong(longestLeadNanos);
    if (due > world.now()) {
      world.after(due - world.now(), () -> pass(random.nextInt(ENTITIES), LINKS));
    }
  }

  private void pass(int seat, int left) {
    if (!isLoading || left == 0) {
      return;
    }
    Instance instance = instances[seat];
    if (instance == null || !instance.isAlive()) {
      History history = entities.historyOf("link|" + seat);
      instances[seat] = hosts.any(random).map(at -> Entities.newInstance(at, history)).orElse(null);
      var unused = instances[seat] == null ? null : instances[seat].recover();
    } else if (!instance.isBusy()) {
      var unused = instance.write().thenAccept(done -> goOn(seat, done ? left - 1 : 0));
      return;
    }
    goOn(seat, left - 1);
  }

  private void goOn(int seat, int left) {
    pass((seat + 1) % ENTITIES, left);
  }
}
