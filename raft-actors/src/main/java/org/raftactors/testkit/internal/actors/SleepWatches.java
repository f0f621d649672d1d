package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.sleep.WakeRules;
import org.raftactors.internal.support.requests.WakeUp;
import org.raftactors.testkit.Feature;

/**
 * The nodes around replicas that may sleep. Twice a second each sees which processes it hears, and
 * wakes its replica by the production's rules. A watch ends with its process.
 */
final class SleepWatches {

  private static final long MILLI = 1_000_000;
  private static final long LOOK_EVERY = 500 * MILLI;

  /** Looks after which the hellos show that partners do not sleep alike. */
  private static final int LOOKS_UNTIL_STUCK = 8;

  /** Looks after which a replica without a leader tries again. */
  private static final int LOOKS_UNTIL_RETRY = 120;

  private final Cluster<?, ?, ?, ?> cluster;
  private final boolean enabled;
  private final long sleepAfter;
  private final Watch[] watches;

  /** Lets the replicas sleep in two of three runs, if the plan has that feature. */
  SleepWatches(Cluster<?, ?, ?, ?> cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.enabled = cluster.plan().uses(Feature.SLEEP) && random.nextInt(3) > 0;
    this.sleepAfter = Randoms.skewed(random, 10 * MILLI, 2_000 * MILLI);
    this.watches = new Watch[cluster.plan().replicas()];
  }

  /** Returns the surroundings of the replica in a process that has just started. */
  ReplicaLookup started(Node<?, ?, ?, ?> node) {
    if (!enabled) {
      return ReplicaLookup.NONE;
    }
    Watch watch = new Watch(node);
    watches[(int) node.id() - 1] = watch;
    watch.lookLater();
    return watch;
  }

  private Watch of(ReplicaId replica) {
    return watches[(int) replica.value() - 1];
  }

  private final class Watch implements SleepWatch, ReplicaLookup, ReplicaNode {
    private final Node<?, ?, ?, ?> node;
    private final List<Long> absent = new ArrayList<>();
    private List<Watch> agreedWith = List.of();
    private @Nullable Asleep asleep;
    private int doubts;

    Watch(Node<?, ?, ?, ?> node) {
      this.node = node;
    }

    @Override
    public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica) {
      return Optional.empty();
    }

    @Override
    public ReplicaNode node() {
      return this;
    }

    @Override
    public Optional<SleepWatch> sleepWatch() {
      return Optional.of(this);
    }

    @Override
    public long sleepAfter() {
      return sleepAfter;
    }

    @Override
    public boolean knowsSleep(ReplicaId member) {
      return true;
    }

    @Override
    public boolean isAbsent(ReplicaId member) {
      return absent.contains(member.value());
    }

    @Override
    public boolean isCrowded() {
      return false;
    }

    @Override
    public void changed(@Nullable Asleep conditions) {
      cluster.trace().add("r" + node.id(), conditions == null ? "is awake" : "falls asleep");
      asleep = conditions;
      agreedWith = List.of(watches);
      doubts = 0;
    }

    void lookLater() {
      cluster.system().loop().after(LOOK_EVERY, this::look);
    }

    private void look() {
      ActorRef<RaftPartition.Command> replica = node.parent();
      if (replica == null || !equals(watches[(int) node.id() - 1])) {
        return;
      }
      lookLater();
      if (node.isPaused()) {
        return;
      }
      absent.clear();
      for (Node<?, ?, ?, ?> other : cluster.nodes()) {
        if (!other.isRunning() || cluster.network().isCut(other.id(), node.id())) {
          absent.add(other.id());
        }
      }
      if (asleep != null) {
        WakeRules.Verdict verdict =
            WakeRules.judge(asleep, this, partner -> !agreedWith.contains(of(partner)));
        if (verdict == WakeRules.Verdict.LEADER_GONE) {
          replica.tell(new WakeUp(WakeCause.LEADER_GONE));
        } else if (verdict != WakeRules.Verdict.SOUND || isOverdue(asleep)) {
          replica.tell(new WakeUp(WakeCause.CHECK));
        }
      }
    }

    private boolean isOverdue(Asleep own) {
      boolean agree =
          own.leader() != null
              && own.partners().stream().allMatch(each -> isAbsent(each) || sleepsAlike(each, own));
      doubts = agree ? 0 : doubts + 1;
      return doubts >= (own.leader() == null ? LOOKS_UNTIL_RETRY : LOOKS_UNTIL_STUCK);
    }

    private boolean sleepsAlike(ReplicaId partner, Asleep own) {
      Asleep other = of(partner).asleep;
      return other != null
          && other.term() == own.term()
          && other.lastIndex() == own.lastIndex()
          && other.partners().contains(new ReplicaId(node.id()));
    }
  }
}
