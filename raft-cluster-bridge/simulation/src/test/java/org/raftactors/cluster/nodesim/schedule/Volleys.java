package org.raftactors.cluster.nodesim.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Aims further faults at the triggers that need a call of the operator or a recovery. Other steps
 * aim only the few kinds of faults that their schedule also has elsewhere. That leaves many pairs
 * of a fault and a trigger untried in thousands of schedules, above all if the fault can happen
 * only once in a run, since the other step has mostly used it up.
 *
 * <p>Some of the steps that wait for a joint configuration, a plan or a recovery come with a
 * <i>volley</i> of three further faults, which are drawn from all kinds. At these triggers, a step
 * tries each machine on which the trigger has come, until a machine allows the fault. Volleys are
 * most frequent at the rarest triggers.
 */
public final class Volleys {

  private static final int FAULTS = 3;

  private final RandomGenerator random;
  private final List<Step> steps;

  private Volleys(Schedule schedule) {
    this.random = new Randoms(schedule.seed()).of("volleys");
    this.steps = new ArrayList<>(schedule.steps());
  }

  /** Adds a volley of any faults to some of the steps that wait for such a trigger. */
  public static Schedule addTo(Schedule schedule, List<Action> faults) {
    Volleys added = new Volleys(schedule);
    for (Step step : schedule.steps()) {
      if (added.getsAVolley(step)) {
        added.accompany(
            step, faults.stream().filter(each -> each.isPossibleAt(step.trigger())).toList());
      }
    }
    return new Schedule(
        schedule.seed(), schedule.shape(), schedule.rounds(), List.copyOf(added.steps));
  }

  /** A loss of nodes gets no volley, because it ends the moment for which the faults would wait. */
  private boolean getsAVolley(Step step) {
    Trigger trigger = step.trigger();
    boolean isRare = trigger == Trigger.LACKS_A_LOG || trigger.followsARecovery();
    return trigger.needsTheOperator()
        && !(step.action() instanceof LossFault)
        && random.nextInt(isRare ? 2 : 16) == 0;
  }

  private void accompany(Step step, List<Action> possible) {
    for (int left = FAULTS; left > 0; left--) {
      Action fault = possible.get(random.nextInt(possible.size()));
      if (fault == LossFault.LOSE_ALL) {
        add(step, step.at().dividedBy(2), BackupAction.BACKUP, Trigger.NONE);
      }
      add(step, step.at(), fault, step.trigger());
    }
  }

  private void add(Step beside, Duration at, Action action, Trigger trigger) {
    Duration lasts = Duration.ofMillis(Randoms.skewed(random, 50, Schedule.STORM.toMillis()));
    steps.add(new Step(steps.size(), beside.round(), at, action, trigger, lasts, 0));
  }
}
