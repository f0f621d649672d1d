package org.raftactors.cluster.internal.map.rollback;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.rollback.StoreNews.OtherRun;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;

/**
 * Disks that are copied and put back, and the processes on them, in the hands of a test. A running
 * process promises things, each in a batch of its own: that stands for its votes and
 * acknowledgements. Whoever promises must hold all that was ever promised under its node id.
 */
final class Machines {

  static final long PATIENCE = 1_000;
  static final long PRESENCE = 6_000;

  /** Content of a directory. */
  static final class Disk {
    final String store;
    long batch = 1;
    boolean torn;
    NodeNotes notes = NodeNotes.NONE;
    Set<Long> promises = Set.of();

    Disk(String store) {
      this.store = store;
    }

    Disk copy() {
      Disk copy = new Disk(store);
      copy.batch = batch;
      copy.notes = notes;
      copy.promises = promises;
      return copy;
    }
  }

  /** A run of a node. */
  final class Incarnation {
    final String node;
    final Disk disk;
    final OtherRun run;
    final StoreMemory memory;
    @Nullable NodeNotes writing;
    boolean running;
    boolean standsStill;
    @Nullable String refused;

    Incarnation(String node, Disk disk, String address) {
      this.node = node;
      this.disk = disk;
      this.run = new OtherRun(++runs, address);
      this.memory =
          new StoreMemory(
              new NodeIdentity(
                  node,
                  ids,
                  1,
                  disk.store,
                  "/data/" + node,
                  "",
                  "",
                  new ExpectedCluster(true, true, "", ClusterKind.NONE)),
              run,
              PATIENCE,
              PRESENCE,
              new ReachedBatch(() -> OptionalLong.of(disk.batch), () -> disk.torn));
      execute(memory.start(disk.notes, now));
      execute(memory.begin(now));
    }

    void execute(List<MemoryOutput> outputs) {
      for (MemoryOutput output : outputs) {
        if (output instanceof MemoryOutput.Write write) {
          writing = write.notes();
        } else if (output instanceof MemoryOutput.Begin) {
          running = refused == null;
        } else if (output instanceof MemoryOutput.GoOn) {
          standsStill = false;
        } else if (output instanceof MemoryOutput.Halt) {
          running = false;
        } else if (output instanceof MemoryOutput.Refuse refuse) {
          running = false;
          refused = refuse.reason();
        }
      }
    }

    void written() {
      NodeNotes notes = writing;
      if (notes != null) {
        writing = null;
        disk.notes = notes;
        disk.batch++;
        execute(memory.written(now));
      }
    }

    /** The disk refuses the notes. */
    void notWritten() {
      writing = null;
      execute(memory.notWritten());
    }

    /** It notices that it was suspended. */
    void wakesUp() {
      standsStill = true;
      execute(memory.doubt(now));
    }

    /** A vote or an acknowledgement, which other nodes hear of. */
    void promise() {
      if (running && !standsStill && refused == null) {
        Set<Long> ever = promised.computeIfAbsent(node, any -> new HashSet<>());
        if (!disk.promises.containsAll(ever)) {
          throw new AssertionError(node + " votes with less than it had at " + run);
        }
        long next = ++promises;
        Set<Long> more = new HashSet<>(disk.promises);
        more.add(next);
        disk.promises = more;
        disk.batch++;
        ever.add(next);
      }
    }
  }

  final List<String> ids;
  final Map<String, Incarnation> up = new TreeMap<>();
  final Map<String, Set<Long>> promised = new TreeMap<>();
  long now = 1;
  private long runs;
  private long promises;

  Machines(String... ids) {
    this.ids = List.of(ids);
  }

  /** Starts a node; there is one process at an address. */
  Incarnation start(String node, Disk disk, String address) {

    Incarnation process = new Incarnation(node, disk, address);
    up.put(address, process);
    return process;
  }

  /** Two processes say hello to each other, and each answers what the other asks. */
  void talk(Incarnation one, Incarnation two) {
    if (one.refused == null && two.refused == null && !one.node.equals(two.node)) {
      tell(one, two);
      tell(two, one);
    }
  }

  private void tell(Incarnation from, Incarnation to) {
    StoreNews hello = say(from, to, 0);
    if (hello.asks()) {
      say(to, from, hello.question());
    }
  }

  private StoreNews say(Incarnation from, Incarnation to, long answered) {
    StoreNews news = from.memory.news(to.node, to.run.address(), answered, now);
    to.execute(to.memory.heard(from.node, from.disk.store, from.run.run(), Optional.of(news), now));
    return news;
  }

  /** One hello interval: everybody talks to everybody, and writes. */
  void round() {
    now += PATIENCE / 2;
    List<Incarnation> all = new ArrayList<>(up.values());
    for (Incarnation one : all) {
      one.execute(one.memory.tick(now));
      all.forEach(two -> talk(one, two));
    }
    all.forEach(Incarnation::written);
  }
}
