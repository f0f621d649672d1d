package org.raftactors.cluster.nodesim.losses;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** Adds the steps that belong before and after the losses and second clusters of a schedule. */
public final class Aftermath {

  private static final List<Trigger> OF_A_SPLIT =
      List.of(Trigger.LACKS_A_LOG, Trigger.LACKS_A_LOG, Trigger.FINISHING, Trigger.PREPARING);
  private static final List<Trigger> OF_A_MERGE =
      List.of(Trigger.COPYING, Trigger.ABSORBING, Trigger.FINISHING);

  private final RandomGenerator random;
  private final List<Step> steps;
  private final List<Action> faults;
  private final int rounds;

  private Aftermath(Schedule schedule) {
    this.random = new Randoms(schedule.seed()).of("aftermath");
    this.steps = new ArrayList<>(schedule.steps());
    this.faults = steps.stream().map(Step::action).toList();
    this.rounds = schedule.rounds();
  }

  /** Returns the schedule with these steps. */
  public static Schedule addTo(Schedule schedule) {
    Aftermath added = new Aftermath(schedule);
    List<Action> seen = new ArrayList<>();
    // Only the first loss of a run takes place, so the other steps belong to the earliest step.
    Comparator<Step> inTime = Comparator.comparingInt(Step::round).thenComparing(Step::at);
    for (Step step : schedule.steps().stream().sorted(inTime).toList()) {
      if (!seen.contains(step.action())) {
        seen.add(step.action());
        added.surround(step);
      }
    }
    return new Schedule(
        schedule.seed(), schedule.shape(), schedule.rounds(), List.copyOf(added.steps));
  }

  private void surround(Step step) {
    Action action = step.action();
    if (action == LossFault.LOSE_ALL || action == AddressFault.SECOND_CLUSTER) {
      add(step.round(), before(step), BackupAction.BACKUP, Trigger.NONE);
    }
    if (action == LossFault.LOSE_MAJORITY) {
      if (random.nextInt(3) > 0) {
        loseDuringAPlan(step);
      }
      for (int round = step.round() + 1; round < rounds && random.nextInt(4) > 0; round++) {
        Trigger trigger = random.nextBoolean() ? Trigger.GROWING_BACK : Trigger.RECOVERED_ALONE;
        Duration at = trigger == Trigger.GROWING_BACK ? Duration.ZERO : anyTime().dividedBy(4);
        Action other = faults.get(random.nextInt(faults.size()));
        add(round, at, random.nextInt(4) > 0 ? LossFault.LOSE_NEEDED_NODE : other, trigger);
      }
    }
    if (action == LossFault.LOSE_ALL || action == LossFault.LOSE_MAJORITY) {
      for (int round = step.round() + 1; round < rounds; round++) {
        if (random.nextInt(3) == 0) {
          add(round, anyTime(), LossFault.RETURN, Trigger.NONE);
        }
      }
    }
  }

  /** Aims the loss at a split or merge. The original step remains, in case no trigger comes. */
  private void loseDuringAPlan(Step loss) {
    Duration at = before(loss);
    boolean splits = random.nextInt(3) > 0;
    List<Trigger> triggers = splits ? OF_A_SPLIT : OF_A_MERGE;
    Trigger trigger = triggers.get(random.nextInt(triggers.size()));
    if (trigger == Trigger.LACKS_A_LOG) {
      add(loss.round(), at, SnapshotFault.FAILING_SNAPSHOTS, Trigger.NONE);
    }
    add(loss.round(), at, splits ? PartitionCall.SPLIT : PartitionCall.MERGE, Trigger.NONE);
    add(loss.round(), at, loss.action(), trigger);
  }

  private Duration before(Step step) {
    return Duration.ofMillis((long) (step.at().toMillis() * random.nextDouble(0.4, 0.95)));
  }

  private Duration anyTime() {
    return Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis() * 3 / 4));
  }

  private void add(int round, Duration at, Action action, Trigger trigger) {
    if (round < rounds) {
      steps.add(new Step(steps.size(), round, at, action, trigger, Schedule.STORM, 0));
    }
  }
}
