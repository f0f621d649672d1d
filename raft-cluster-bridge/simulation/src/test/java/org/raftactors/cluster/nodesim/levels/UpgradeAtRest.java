package org.raftactors.cluster.nodesim.levels;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.judges.Raises;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.LastBatch;

/**
 * Starts a stopped cluster of a lower level as after an upgrade: no node has the file that shows a
 * passed check. One node stays down at first, and the others must change no file meanwhile.
 */
public final class UpgradeAtRest {

  /** Counts the runs in which nodes have waited for an absent member. */
  public static final String WAITED = "raise: nodes have waited for a member";

  private static final String FILE = NodeConfiguration.DIRECTORY + "/LEVEL-8";

  private final Site site;
  private final World world;

  /** Takes a site whose nodes are all stopped, and have no map of the base level. */
  public UpgradeAtRest(Site site) {
    this.site = site;
    this.world = site.world();
  }

  /** Returns when all nodes have passed the check. */
  public void perform(RandomGenerator random) {
    site.machines().forEach(UpgradeAtRest::deleteTheFile);
    List<Machine> early = new ArrayList<>(site.machines());
    Machine late = early.remove(random.nextInt(early.size()));
    if (!early.isEmpty()) {
      demandWaiting(early, Duration.ofMillis(random.nextLong(3_000, 15_000)));
    }
    late.start();
    if (random.nextBoolean()) {
      interruptTheFirstToPass(random.nextBoolean());
    }
    LowLevel.await(
        world,
        () -> site.machines().stream().allMatch(UpgradeAtRest::hasTheFile),
        "a node does not pass the check of its upgrade");
  }

  /** Starts some nodes, which must neither serve nor change a file for some time. */
  public void demandWaiting(List<Machine> machines, Duration time) {
    var before = machines.stream().map(UpgradeAtRest::filesOf).toList();
    machines.forEach(Machine::start);
    world.runFor(time);
    for (int i = 0; i < machines.size(); i++) {
      Machine machine = machines.get(i);
      Map<String, ByteBuffer> old = before.get(i);
      Map<String, ByteBuffer> now = filesOf(machine);
      List<String> changed =
          Stream.concat(old.keySet().stream(), now.keySet().stream())
              .distinct()
              .filter(file -> !Objects.equals(old.get(file), now.get(file)))
              .toList();
      if (!machine.isUp() || machine.process().isStarted() || !changed.isEmpty()) {
        world.fail(
            Raises.JUDGE, machine + " does not wait for all members, and has changed " + changed);
      }
    }
    world.runFor(Duration.ZERO);
    world.count(WAITED);
  }

  private void interruptTheFirstToPass(boolean cutsPower) {
    LowLevel.await(
        world,
        () -> site.machines().stream().anyMatch(UpgradeAtRest::hasTheFile),
        "no node passes the check of its upgrade");
    Machine first =
        site.machines().stream().filter(UpgradeAtRest::hasTheFile).findFirst().orElseThrow();
    world.trace().add("schedule", (cutsPower ? "cut the power of " : "kill ") + first);
    if (cutsPower) {
      first.cutPower(LastBatch.ABSENT);
    } else {
      first.kill();
    }
    first.start();
    world.count("raise: first node that has passed is interrupted");
  }

  /** Tells whether a machine has the file that shows a passed check. */
  public static boolean hasTheFile(Machine machine) {
    return Files.exists(machine.disk().readOnlyPath(FILE));
  }

  /** Makes the directory of a stopped node look as if an earlier release had written it. */
  public static void deleteTheFile(Machine machine) {
    try {
      Files.delete(machine.disk().path(FILE));
      try (var directory = FileChannel.open(machine.disk().path(NodeConfiguration.DIRECTORY))) {
        directory.force(true);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, ByteBuffer> filesOf(Machine machine) {
    Map<String, ByteBuffer> files = new TreeMap<>();
    machine
        .disk()
        .files("/")
        .forEach(it -> files.put(it, ByteBuffer.wrap(machine.disk().read(it))));
    return files;
  }
}
