package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Members change at random, and all lose power at once. Some stores find an unreadable end that
 * nobody was told of, so nothing is lost. All start again, and must elect.
 */
@Tag("long")
class PowerCutsAndMembersTest {

  private static final int SEEDS = Integer.getInteger("members.seeds", 150);
  private static final int REPLICAS = 5;
  private static final long LONG = 120_000 * ScriptCluster.MILLI;

  @Test
  void allReplicas_elect_afterAPowerCutAtAnyMoment() {
    List<Long> stuck = new ArrayList<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      if (!elects(new SplittableRandom(seed))) {
        stuck.add(seed);
      }
    }
    assertThat(stuck).as("%d of %d seeds", stuck.size(), SEEDS).isEmpty();
  }

  private static boolean elects(SplittableRandom random) {
    Transcript quiet = new Transcript();
    quiet.mode(Transcript.Mode.OFF);
    Configuration first = new Configuration(ids(1, 3), ids(4, REPLICAS));
    ScriptCluster cluster =
        new ScriptCluster(new ScriptSettings().build(), first, quiet, id -> random.split());
    cluster.startAll();
    cluster.run(LONG / 30);
    for (int step = random.nextInt(300); step > 0; step--) {
      step(cluster, random, "c" + step);
    }
    for (ScriptReplica each : cluster.replicas()) {
      cluster.crash(each, false);
      if (each.disk().lastEntries().isEmpty()) {
        each.forgetLast(); // loses nothing, and distrusts the disk
      }
    }
    cluster.network().held().clear();
    cluster.startAll();
    for (long passed = 0; passed < LONG && leaders(cluster).isEmpty(); passed += LONG / 120) {
      cluster.run(LONG / 120);
    }
    return !leaders(cluster).isEmpty();
  }

  private static void step(ScriptCluster cluster, SplittableRandom random, String name) {
    int dice = random.nextInt(100);
    if (dice < 70) {
      for (int i = random.nextInt(8); i > 0 && !cluster.network().held().isEmpty(); i--) {
        int held = cluster.network().held().size();
        cluster.deliver(cluster.network().held().get(random.nextInt(Math.min(held, 6))));
      }
    } else if (dice < 85) {
      cluster.advance(random.nextLong(60) * ScriptCluster.MILLI);
    } else if (dice < 92) {
      leaders(cluster).forEach(leader -> cluster.propose(leader, List.of(name + leader.id())));
    } else {
      for (ScriptReplica leader : leaders(cluster)) {
        Configuration wanted = swapped(leader.members(), random);
        long latest = leader.log().configurations().latestIndex();
        leader.step(core -> core.changeMembers(latest, wanted, cluster.now()));
      }
    }
  }

  private static Configuration swapped(Configuration present, SplittableRandom random) {
    List<ReplicaId> voters = new ArrayList<>(present.voters());
    List<ReplicaId> learners = new ArrayList<>(present.learners());
    ReplicaId comes = learners.remove(random.nextInt(learners.size()));
    learners.add(voters.set(random.nextInt(voters.size()), comes));
    return new Configuration(voters, learners);
  }

  private static List<ReplicaId> ids(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(ReplicaId::new).toList();
  }

  private static List<ScriptReplica> leaders(ScriptCluster cluster) {
    return cluster.replicas().stream().filter(each -> each.core().role() == Role.LEADER).toList();
  }
}
