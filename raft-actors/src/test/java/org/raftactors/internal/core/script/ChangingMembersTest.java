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
import org.raftactors.internal.core.MembersAnswer;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Configurations;

/**
 * Members that change at random while messages are lost and replicas crash: the cluster's checker,
 * which judges every step, finds nothing, and the last wanted members are there in the end.
 */
@Tag("long")
class ChangingMembersTest {

  private static final int SEEDS = Integer.getInteger("members.seeds", 150);
  private static final int STEPS = 600;
  private static final int REPLICAS = 6;
  private static final long LONG = 120_000 * ScriptCluster.MILLI;

  private int changes;

  @Test
  void members_reachTheWantedOnes_afterFaultsAtRandom() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        play(new SplittableRandom(seed));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    assertThat(changes).isGreaterThan(SEEDS);
  }

  private void play(SplittableRandom random) {
    Transcript quiet = new Transcript();
    quiet.mode(Transcript.Mode.OFF);
    Configuration first = new Configuration(ids(1, 3), ids(4, REPLICAS));
    ScriptCluster cluster =
        new ScriptCluster(new ScriptSettings().build(), first, quiet, id -> random.split());
    cluster.startAll();
    for (int step = 0; step < STEPS; step++) {
      step(cluster, random, "c" + step);
    }
    cluster.replicas().stream().filter(each -> !each.isRunning()).forEach(r -> r.start(false));
    Configuration wanted = draw(random);
    for (long passed = 0; passed < LONG && !isThere(cluster, wanted); passed += LONG / 600) {
      cluster.run(LONG / 600);
    }
    assertThat(isThere(cluster, wanted)).as("%s is reached", wanted).isTrue();
  }

  private static List<ReplicaId> ids(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(ReplicaId::new).toList();
  }

  /** All stay members: whoever left would need a new id. */
  private static Configuration draw(SplittableRandom random) {
    List<ReplicaId> voters = new ArrayList<>();
    List<ReplicaId> learners = new ArrayList<>();
    ids(1, REPLICAS).forEach(id -> (random.nextBoolean() ? voters : learners).add(id));
    return voters.isEmpty() ? draw(random) : new Configuration(voters, learners);
  }

  private static boolean isThere(ScriptCluster cluster, Configuration wanted) {
    return leaders(cluster).stream()
        .anyMatch(leader -> change(cluster, leader, wanted) instanceof MembersAnswer.Done);
  }

  private static MembersAnswer change(
      ScriptCluster cluster, ScriptReplica leader, Configuration wanted) {
    List<MembersAnswer> answers = new ArrayList<>();
    long latest = leader.log().configurations().latestIndex();
    leader.step(core -> answers.add(core.changeMembers(latest, wanted, cluster.now())));
    return answers.get(0);
  }

  private void step(ScriptCluster cluster, SplittableRandom random, String name) {
    List<ScriptReplica> replicas = new ArrayList<>(cluster.replicas());
    ScriptReplica any = replicas.get(random.nextInt(replicas.size()));
    int dice = random.nextInt(100);
    if (dice < 62) {
      deliverSome(cluster, random);
    } else if (dice < 82) {
      cluster.advance(random.nextLong(200) * ScriptCluster.MILLI);
    } else if (dice < 87) {
      leaders(cluster).forEach(leader -> cluster.propose(leader, List.of(name + leader.id())));
    } else if (dice < 96) {
      for (ScriptReplica leader : leaders(cluster)) {
        Configurations before = leader.log().configurations();
        change(cluster, leader, draw(random));
        changes += leader.log().configurations().latestIndex() > before.latestIndex() ? 1 : 0;
      }
    } else if (!any.isRunning()) {
      any.start(random.nextBoolean());
    } else {
      cluster.crash(any, random.nextBoolean());
    }
  }

  private static void deliverSome(ScriptCluster cluster, SplittableRandom random) {
    for (int i = random.nextInt(20); i > 0 && !cluster.network().held().isEmpty(); i--) {
      int held = cluster.network().held().size();
      ScriptNetwork.Letter letter =
          cluster.network().held().get(random.nextInt(Math.min(held, 12)));
      if (random.nextInt(10) == 0) {
        cluster.network().remove(letter);
      } else {
        cluster.deliver(letter);
      }
    }
  }

  private static List<ScriptReplica> leaders(ScriptCluster cluster) {
    return cluster.replicas().stream()
        .filter(replica -> replica.isRunning() && replica.core().role() == Role.LEADER)
        .toList();
  }
}
