package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.sleep.WakeRules;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * The nodes around sleeping replicas. Once in each election timeout they see who runs and is heard,
 * and wake by the production's rules. While there are faults, they also suspect nodes that live.
 */
final class Watches {

  /** Looks for which two replicas disagree about their sleep until their numbers show it. */
  private static final int LOOKS_UNTIL_STUCK = 5;

  /** Looks after which a replica without a leader tries again. */
  private static final int LOOKS_UNTIL_RETRY = 20;

  private static final int CROWDED_ONE_IN = 4;

  private final World world;
  private final SplittableRandom random;
  private final List<Watch> watches = new ArrayList<>();
  private final long interval;
  private final long sleepAfter;
  private final long[] runs;

  /** The node of a release without sleep, or -1. */
  private final int older;

  private @Nullable Node withoutReplica;
  private boolean lastResorts = true;

  Watches(World world) {
    this.world = world;
    this.random = world.seeds().generator(Seeds.SLEEP).split();
    this.interval = world.plan().parameters().settings().electionTimeoutMin();
    this.sleepAfter = random.nextLong(2 * interval) >> random.nextInt(6);
    this.runs = new long[world.nodes().size()];
    this.older = random.nextInt(10) == 0 ? random.nextInt(runs.length) : -1;
    world.nodes().forEach(node -> watches.add(new Watch(node)));
    if (world.plan().sleeps()) {
      lookLater();
    }
  }

  boolean knowsSleep(Node node) {
    return world.plan().sleeps() && node.index() != older;
  }

  SleepWatch of(Node node) {
    return watches.get(node.index());
  }

  /** A replica starts: with its node's process, or after a crash of its own. */
  void started(Node node) {
    of(node).changed(null);
    if (random.nextBoolean()) {
      newRun(node);
    }
  }

  void newRun(Node node) {
    runs[node.index()]++;
  }

  /** Lets one node say hello though its replica does not run. */
  void liveWithoutReplica(@Nullable Node node) {
    withoutReplica = node;
  }

  /** Turns sleep numbers and retries on or off: they would hide any other rule that is broken. */
  void useLastResorts(boolean use) {
    lastResorts = use;
  }

  static void wake(Node node, WakeCause cause) {
    node.laterSelf(
        0,
        () -> {
          node.core().wake(cause, node.localNow());
          node.shell().settle();
        });
  }

  private void lookLater() {
    Runnable look =
        () -> {
          watches.forEach(Watch::look);
          lookLater();
        };
    world.schedule(world.now() + interval, Event.Kind.CONTROL, 0, 0, 0, look);
  }

  private static int index(ReplicaId replica) {
    return (int) replica.value() - 1;
  }

  private final class Watch implements SleepWatch {
    private final Node node;
    private final boolean[] absent = new boolean[runs.length];
    private long[] agreedRuns = runs.clone();
    private @Nullable Asleep asleep;
    private int doubts;

    Watch(Node node) {
      this.node = node;
    }

    @Override
    public long sleepAfter() {
      return sleepAfter;
    }

    @Override
    public boolean knowsSleep(ReplicaId member) {
      return index(member) != older;
    }

    @Override
    public boolean isAbsent(ReplicaId member) {
      return absent[index(member)];
    }

    @Override
    public boolean isCrowded() {
      return (sleepAfter + node.index()) % CROWDED_ONE_IN == 0;
    }

    @Override
    public void changed(@Nullable Asleep conditions) {
      asleep = conditions;
      agreedRuns = runs.clone();
      doubts = 0;
    }

    void look() {
      for (Node other : world.nodes()) {
        boolean heard =
            (other.isRunning() || other == withoutReplica)
                && !world.network().link(other.index(), node.index()).isCut();
        boolean errs = world.now() < world.plan().parameters().length() && random.nextInt(20) == 0;
        absent[other.index()] = other != node && (!heard || errs);
      }
      if (asleep == null || !node.isRunning()) {
        return;
      }
      WakeRules.Verdict verdict = WakeRules.judge(asleep, this, this::isRestarted);
      if (verdict != WakeRules.Verdict.SOUND || (lastResorts && isOverdue(asleep))) {
        boolean first = verdict == WakeRules.Verdict.LEADER_GONE && random.nextBoolean();
        world.trace(node, "is woken by its node: " + verdict);
        wake(node, first ? WakeCause.LEADER_GONE : WakeCause.CHECK);
      }
    }

    private boolean isRestarted(ReplicaId partner) {
      return runs[index(partner)] != agreedRuns[index(partner)];
    }

    private boolean isOverdue(Asleep own) {
      if (own.leader() == null) {
        return WakeRules.hasMajority(own.members(), this) && ++doubts >= LOOKS_UNTIL_RETRY;
      }
      boolean agree =
          own.partners().stream()
              .allMatch(
                  partner ->
                      isAbsent(partner) || isRestarted(partner) || sleepsAlike(partner, own));
      doubts = agree ? 0 : doubts + 1;
      return doubts >= LOOKS_UNTIL_STUCK;
    }

    private boolean sleepsAlike(ReplicaId partner, Asleep own) {
      Watch other = watches.get(index(partner));
      return other.node.isRunning()
          && other.asleep != null
          && other.asleep.term() == own.term()
          && other.asleep.lastIndex() == own.lastIndex()
          && other.asleep.partners().contains(node.id());
    }
  }
}
