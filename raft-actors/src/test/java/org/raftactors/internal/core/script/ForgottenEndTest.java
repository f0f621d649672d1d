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
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Disks that lose what was acknowledged last, at random: the cluster's checker, which judges every
 * step, finds no leader without what is committed, and all replicas trust their disks again.
 */
@Tag("long")
class ForgottenEndTest {

  private static final int SEEDS = Integer.getInteger("forgotten.seeds", 200);
  private static final int STEPS = 300;
  private static final long LONG = 60_000 * ScriptCluster.MILLI;

  private int acknowledgedAndForgotten;
  private boolean lagging;

  @Test
  void forgetfulReplica_electsNobody_withoutTheForgottenEntries() {
    for (long seed = 0; seed < 200; seed++) {
      play(seed, false);
    }
    assertThat(acknowledgedAndForgotten).isPositive();
  }

  /** Each entry is left on one disk at least. */
  @Test
  void mostCompleteLog_leads_afterAPowerCutOfAllNodes() {
    for (long seed = 0; seed < 200; seed++) {
      play(seed, true);
    }
    assertThat(acknowledgedAndForgotten).isPositive();
  }

  /** Followers commit what their leader has not written, and disks forget it afterwards. */
  @Test
  void committedEntries_stay_whenWritesLagAndDisksForget() {
    lagging = true;
    for (long seed = 0; seed < SEEDS; seed++) {
      play(seed, seed % 2 == 0);
    }
    assertThat(acknowledgedAndForgotten).isPositive();
  }

  @Test
  void voter_electsTheSameLeaderAgain_whileTheThirdIsDown() {
    ScriptCluster cluster = cluster(3, new SplittableRandom(1));
    cluster.startAll();
    cluster.run(LONG / 6);
    ScriptReplica leader = leaders(cluster).get(0);
    List<ScriptReplica> followers =
        cluster.replicas().stream().filter(each -> each != leader).toList();
    cluster.crash(followers.get(0), true);
    cluster.propose(leader, List.of("a"));
    cluster.run(ScriptCluster.MILLI);
    ScriptReplica forgetful = followers.get(1);
    assertThat(forgetful.disk().state().hardState().votedFor()).isEqualTo(leader.id());
    cluster.crash(forgetful, true);
    forgetful.forgetLast();
    cluster.run(LONG / 6);
    assertThat(leaders(cluster)).isEmpty();

    forgetful.start(false);
    cluster.run(LONG / 6);

    assertThat(leaders(cluster)).containsExactly(leader);
    assertThat(forgetful.trustsDisk()).isTrue();
  }

  private static ScriptCluster cluster(int size, SplittableRandom random) {
    Transcript quiet = new Transcript();
    quiet.mode(Transcript.Mode.OFF);
    Configuration voters =
        new Configuration(
            LongStream.rangeClosed(1, size).mapToObj(ReplicaId::new).toList(), List.of());
    return new ScriptCluster(new ScriptSettings().build(), voters, quiet, id -> random.split());
  }

  private void play(long seed, boolean allLosePower) {
    SplittableRandom random = new SplittableRandom(seed);
    ScriptCluster cluster = cluster(random.nextInt(2, 6), random);
    cluster.startAll();
    for (int step = 0; step < STEPS; step++) {
      step(cluster, random, allLosePower, "c" + step);
      if (lagging) {
        lag(cluster, random);
      }
    }
    cluster.replicas().forEach(ForgottenEndTest::catchUp);
    cluster.replicas().stream().filter(each -> !each.isRunning()).forEach(r -> r.start(false));
    for (long passed = 0; passed < LONG && !isWhole(cluster); passed += LONG / 60) {
      cluster.run(LONG / 60);
    }
    assertThat(isWhole(cluster)).as("seed %s comes to rest", seed).isTrue();
  }

  /** The disks of leaders stand still for a while. */
  private static void lag(ScriptCluster cluster, SplittableRandom random) {
    if (random.nextInt(10) == 0) {
      leaders(cluster).forEach(leader -> leader.disk().automatic(false));
    } else if (random.nextInt(25) == 0) {
      cluster.replicas().forEach(ForgottenEndTest::catchUp);
    }
  }

  private static void catchUp(ScriptReplica replica) {
    replica.disk().automatic(true);
    if (replica.disk().inFlight() != null) {
      replica.finishWrite();
    }
  }

  private static boolean isWhole(ScriptCluster cluster) {
    return leaders(cluster).size() == 1
        && cluster.replicas().stream().allMatch(ScriptReplica::trustsDisk);
  }

  private void step(ScriptCluster cluster, SplittableRandom random, boolean all, String name) {
    List<ScriptReplica> replicas = new ArrayList<>(cluster.replicas());
    ScriptReplica any = replicas.get(random.nextInt(replicas.size()));
    int dice = random.nextInt(100);
    if (dice < 60) {
      deliverSome(cluster, random);
    } else if (dice < 85) {
      cluster.advance(random.nextLong(400) * ScriptCluster.MILLI);
    } else if (dice < 95) {
      leaders(cluster).forEach(leader -> cluster.propose(leader, List.of(name + leader.id())));
    } else if (!any.isRunning()) {
      any.start(false);
    } else if (all && dice == 99) {
      cutPower(cluster, replicas);
    } else {
      cluster.crash(any, random.nextBoolean());
      if (replicas.stream().allMatch(ScriptReplica::trustsDisk)) {
        forget(any, replicas);
      }
    }
  }

  private static void deliverSome(ScriptCluster cluster, SplittableRandom random) {
    for (int i = random.nextInt(12); i > 0 && !cluster.network().held().isEmpty(); i--) {
      int held = cluster.network().held().size();
      cluster.deliver(cluster.network().held().get(random.nextInt(Math.min(held, 8))));
    }
  }

  private void cutPower(ScriptCluster cluster, List<ScriptReplica> replicas) {
    boolean trusted = replicas.stream().allMatch(ScriptReplica::trustsDisk);
    replicas.stream().filter(ScriptReplica::isRunning).forEach(r -> cluster.crash(r, true));
    cluster.network().held().clear();
    if (trusted) {
      replicas.forEach(replica -> forget(replica, replicas));
    }
    replicas.forEach(replica -> replica.start(false));
  }

  /** Unless nobody else has it: what all have lost no protocol brings back. */
  private void forget(ScriptReplica replica, List<ScriptReplica> replicas) {
    List<LogEntry> last = replica.disk().lastEntries();
    boolean isElsewhere =
        last.stream()
            .allMatch(
                entry ->
                    replicas.stream()
                        .filter(other -> other != replica)
                        .anyMatch(other -> other.disk().holds(entry.index(), entry.term())));
    if (isElsewhere) {
      acknowledgedAndForgotten += last.size();
      replica.forgetLast();
    }
  }

  private static List<ScriptReplica> leaders(ScriptCluster cluster) {
    return cluster.replicas().stream()
        .filter(replica -> replica.isRunning() && replica.core().role() == Role.LEADER)
        .toList();
  }
}
