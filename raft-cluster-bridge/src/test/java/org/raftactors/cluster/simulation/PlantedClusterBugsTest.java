package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random schedules find bugs that are planted in planner, moves, hosting and reshaping. Each build
 * plants one of each; {@code -Dplanted.all=true} plants all, and {@code -Dplanted.only=REGEX} those
 * named.
 */
@Tag("long")
class PlantedClusterBugsTest {

  private static final int MOST_SCHEDULES = Integer.getInteger("planted.schedules", 1_000);
  private static final int IN_EACH_BUILD = 3;

  private static final List<ClusterBug> BUGS =
      List.of(
          new ClusterBug(
              "silent-voter-removed-without-successor",
              Promise.ENOUGH_VOTERS,
              "placement/Repairs.java",
              "|| voters(partition).size() > map.factorOf(partition)",
              "|| !sight.isPresent(old.node())"),
          new ClusterBug(
              "wanted-members-told-as-committed",
              Promise.NEEDED_REPLICAS_STAY,
              "placement/MoveStep.java",
              "new Change(status.membersIndex(), voters, learners)",
              "new Settle(status.membersIndex(), voters, learners, status.lastReplica())"),
          new ClusterBug(
              "old-map-deletes-a-younger-partition",
              Promise.NEEDED_REPLICAS_STAY,
              "hosting/HostingRules.java",
              "? map.isGone(new PartitionId(replica.partition()))",
              "? true"),
          new ClusterBug(
              "replaced-node-never-leaves",
              Promise.CONVERGENCE,
              "placement/Planner.java",
              "old.as(NodeStanding.LEAVING)",
              "old"),
          new ClusterBug(
              "damaged-voter-never-renewed",
              Promise.CONVERGENCE,
              "placement/Occupancy.java",
              "others > voters.size() / 2",
              "others > voters.size()"),
          new ClusterBug(
              "joint-members-taken-for-final",
              Promise.NEEDED_REPLICAS_STAY,
              "placement/MoveStep.java",
              "status.outgoing().isPresent()",
              "false"),
          new ClusterBug(
              "lost-newcomer-awaited-for-ever",
              Promise.CONVERGENCE,
              "placement/MoveStep.java",
              "isLeaving(map, wanted) || isInVain(partition, wanted, sight)",
              "false"),
          new ClusterBug(
              "lost-voter-awaited-by-a-removal",
              Promise.CONVERGENCE,
              "placement/MoveStep.java",
              "if (lost.isPresent())",
              "if (false)"),
          new ClusterBug(
              "id-of-a-removed-replica-given-again",
              Promise.IDS_ARE_GIVEN_ONCE,
              "system/MoveRules.java",
              "last++;",
              "last = replicas.get(replicas.size() - 1).id().value() + 1;"),
          new ClusterBug(
              "deposed-controller-restores-old-roles",
              Promise.ENOUGH_VOTERS,
              "placement/MoveStep.java",
              "now.move().equals(partition.move())",
              "true"),
          new ClusterBug(
              "node-gone-while-it-votes",
              Promise.NEEDED_REPLICAS_STAY,
              "placement/Planner.java",
              "case LEAVING ->",
              "case LEAVING -> true ? Optional.of(node.as(NodeStanding.GONE)) :"),
          new ClusterBug(
              "journal-waits-for-the-map",
              Promise.NEEDED_REPLICAS_STAY,
              "hosting/HostingRules.java",
              "last.replica() > partition.lastReplica()",
              "false"),
          new ClusterBug(
              "successor-that-was-given-up-runs-on",
              Promise.CONVERGENCE,
              "hosting/HostingRules.java",
              "mine.id().equals(replica)",
              "mine.id().value() <= replica.value()"),
          new ClusterBug(
              "new-node-starts-under-an-old-id",
              Promise.NO_EMPTY_START_UNDER_AN_OLD_ID,
              "hosting/HostingRules.java",
              "Optional.ofNullable(partition.replicaOn(self))",
              "Optional.ofNullable(partition.replicaOn(self)).or(() ->"
                  + " partition.replicas().stream().filter(old ->"
                  + " old.role().name().equals(\"LEAVING\")).findFirst())"));

  static List<ClusterBug> planted() {
    String only = System.getProperty("planted.only");
    if (only != null) {
      return all().stream().filter(bug -> bug.name().matches(only)).toList();
    }
    return Boolean.getBoolean("planted.all")
        ? all()
        : Stream.concat(BUGS.stream().limit(IN_EACH_BUILD), ReshapingBugs.ALL.stream().limit(1))
            .toList();
  }

  private static List<ClusterBug> all() {
    return Stream.concat(BUGS.stream(), ReshapingBugs.ALL.stream()).toList();
  }

  @Test
  void everyBug_fitsTheSources() throws IOException {
    for (ClusterBug bug : all()) {
      assertThat(bug.source()).contains(bug.replacement());
    }
  }

  @ParameterizedTest
  @MethodSource("planted")
  void plantedBug_breaksItsPromise(ClusterBug bug, @TempDir Path directory, TestReporter reporter)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader buggy = bug.plant(directory)) {
      Method violation =
          buggy.loadClass(Schedule.class.getName()).getMethod("violation", long.class);
      long seed = ReshapingBugs.ALL.contains(bug) ? 0 : -1;
      String found = "";
      while (!found.contains(bug.breaks().name()) && seed < 2L * MOST_SCHEDULES) {
        seed += 2;
        found = ((Optional<?>) violation.invoke(null, seed)).map(String::valueOf).orElse(found);
      }

      assertThat(found).contains(bug.breaks().name());
      assertThat(Schedule.violation(seed)).as("without the bug").isEmpty();
      reporter.publishEntry(bug.name(), found);
    }
  }
}
