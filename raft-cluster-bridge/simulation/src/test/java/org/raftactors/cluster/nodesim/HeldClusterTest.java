package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.LeaderWork;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;

/** A restored or recovered cluster starts with the program and the settings of production. */
@Tag("long")
class HeldClusterTest implements OffsetStore<String> {
  private final MemoryStore place = new MemoryStore();
  private final Set<String> effects = new TreeSet<>();

  @ParameterizedTest
  @CsvSource({"restore, log-archive", "restore, periodic-backups", "recovery, log-archive"})
  void cluster_touchesNothingOutside_untilItIsResumed(String origin, String writer)
      throws IOException {
    try (var cluster = new ApplicationCluster(2, Map.of()).start()) {
      cluster.write(cluster.any(), List.of("k0"), "a");
      assertThat(findings(cluster)).isEmpty();
      if (origin.equals("restore")) {
        ApplicationScenariosTest.replaceByRestored(cluster, cluster.backup(), 2);
      } else {
        ApplicationScenariosTest.recover(cluster, cluster.node(1));
      }
      for (Machine machine : cluster.site.machines()) {
        machine.useArchive(place);
        machine.settings().put("raft-actors." + writer + ".directory", "production");
        machine.settings().put("raft-actors.periodic-backups.work-directory", "/data");
      }

      for (int start = 0; start < 2; start++) {
        runProgram(cluster);
        cluster.write(cluster.any(), List.of("k0"), "held" + start);
        cluster.pass(20);
        assertThat(effects).isEmpty();
        assertThat(place.objects).isEmpty();
        assertThat(place.listings).isZero();
        assertThat(findings(cluster)).isNotEmpty().allMatch(it -> it.remedy().contains("`resume`"));
      }

      ClusterChange change = cluster.ask(node -> node.cluster().resume());
      assertThat(change).isEqualTo(new ClusterChange.Accepted());
      assertWorks(cluster);
      effects.clear();
      runProgram(cluster);
      assertWorks(cluster);
    }
  }

  private void assertWorks(ApplicationCluster cluster) {
    var all = Set.of("leader work", "moving", "on-a-node", "in-a-client");
    cluster.until("all work", () -> effects.equals(all) && !place.objects.isEmpty());
    cluster.pass(2);
    assertThat(findings(cluster)).isEmpty();
  }

  private void runProgram(ApplicationCluster cluster) {
    cluster.site.machines().forEach(Machine::kill);
    LeaderWork work =
        leader -> {
          effects.add("leader work");
          return Behaviors.empty();
        };
    for (Machine machine : cluster.start().site.serving()) {
      var at = machine.process();
      cluster.call(at, () -> at.node().leaders().run("work", work));
      cluster.call(at, () -> projection("moving", at).runOn(at.node()));
      cluster.call(at, () -> projection("on-a-node", at).start(at.system()));
    }
    Caller remote = cluster.remote(cluster.site.serving().get(0));
    cluster.call(remote, () -> projection("in-a-client", remote).start(remote.system()));
  }

  private RaftProjection<String, String, String, String> projection(String name, Caller at) {
    return RaftProjection.of(name, at.client("k0"), this, (transaction, entries) -> {});
  }

  private static List<Finding> findings(ApplicationCluster cluster) {
    return cluster.ask(node -> node.cluster().explain()).findings().stream()
        .filter(each -> each.code().equals("cluster-held"))
        .toList();
  }

  @Override
  public String load(String projection) {
    effects.add(projection);
    throw new UnsupportedOperationException("this test needs only the attempt");
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<String> work) {
    throw new AssertionError("no offset was loaded");
  }
}
