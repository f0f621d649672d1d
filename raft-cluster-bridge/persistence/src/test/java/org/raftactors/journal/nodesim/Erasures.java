package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.writing.Deletions;

/**
 * Erases running entities in the storms, as {@code JournalAdmin erase} does. An erasure with an
 * unknown outcome excuses every missing change of its id, so half of the ids are never erased.
 */
final class Erasures {

  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final RandomGenerator random;
  private final int parity;
  private final Map<String, Caller> running = new HashMap<>();
  private boolean isLoading;

  Erasures(World world, Hosts hosts, Entities entities, boolean isUsed) {
    this.world = world;
    this.hosts = hosts;
    this.entities = entities;
    this.random = world.random("erasures");
    this.parity = random.nextInt(2);
    if (isUsed) {
      next();
    }
  }

  void load(boolean on) {
    isLoading = on;
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(3_000)), this::next);
    List<History> all = entities.working();
    History history = all.get(2 * random.nextInt((all.size() + 1 - parity) / 2) + parity);
    Caller earlier = running.get(history.id);
    if (isLoading && (earlier == null || !earlier.process().isAlive())) {
      hosts.any(random).ifPresent(at -> erase(at, history));
    }
  }

  private void erase(Caller at, History history) {
    long begunAt = world.now();
    long highest = history.beginErasure();
    running.put(history.id, at);
    world.trace().remark(at.process().name(), "erases " + history.id);
    var ended =
        Hosts.in(at, () -> new Deletions(Connection.of(at.system())).erase(history.id))
            .handle(
                (wasThere, thrown) -> {
                  running.remove(history.id);
                  if (thrown != null) {
                    failed(at, thrown instanceof CompletionException ? thrown.getCause() : thrown);
                  } else if (wasThere) {
                    history.erased(highest, begunAt);
                    world.count("erasure");
                    world.trace().remark(at.process().name(), "has erased " + history.id);
                  } else if (highest > 0) {
                    history.fail("erasures", "is unknown to an erasure, but has " + highest);
                  }
                  return true;
                });
    var unused = Hosts.watched(world, ended);
  }

  private void failed(Caller at, Throwable failure) {
    world.count("erasure failed");
    if (!(failure instanceof JournalException) && !at.isStopping()) {
      var unused = world.unexpected(failure);
    }
  }
}
