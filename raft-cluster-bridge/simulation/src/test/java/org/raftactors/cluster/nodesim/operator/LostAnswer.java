package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** A change of the cluster whose answer never reaches the node that took the request. */
public enum LostAnswer implements Action {

  /** All messages to that node are lost from the moment at which a disk has the change. */
  LOST_ANSWER;

  private static final List<Action> CALLS =
      List.of(
          NodeCall.DRAIN,
          NodeCall.DRAIN,
          NodeCall.DRAIN,
          NodeCall.REPLICATE,
          NodeCall.LEAVE,
          PartitionCall.SPLIT,
          PartitionCall.CREATE);

  private static final PartitionId SYSTEM = new PartitionId(0);
  private static final Duration SOON = Duration.ofSeconds(2);

  /**
   * Adds the step to a quarter of the schedules that have early repairs, which are those with
   * changes. The cut outlasts a calm, because a request waits for longer than a storm.
   */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("lost answer");
    if (!schedule.shape().settings().containsKey("raft-actors.node.repair-after")
        || random.nextInt(4) > 0) {
      return schedule;
    }
    List<Step> steps = new ArrayList<>(schedule.steps());
    Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis() * 3 / 4));
    int round = random.nextInt(Math.max(1, schedule.rounds() - 1));
    int number = steps.stream().mapToInt(Step::number).max().orElse(-1) + 1;
    steps.add(new Step(number, round, at, LOST_ANSWER, Trigger.NONE, Schedule.STORM, 1));
    return new Schedule(schedule.seed(), schedule.shape(), schedule.rounds(), List.copyOf(steps));
  }

  @Override
  public boolean perform(Occasion on) {
    Site site = on.site();
    if (!site.serving().contains(on.target()) || site.machines().size() < 2) {
      return false;
    }
    BooleanSupplier rages = on.whileItsStormRages();
    long latest = site.world().now() + SOON.toNanos();
    long before = longestSystemLog(site);
    boolean[] isCut = {false};
    for (Machine machine : site.machines()) {
      machine
          .device()
          .onDurable(
              batch -> {
                if (!isCut[0]
                    && site.world().now() < latest
                    && rages.getAsBoolean()
                    && longestSystemLog(site) > before) {
                  isCut[0] = true;
                  cut(on);
                }
              });
    }
    return on.oneOf(CALLS).perform(on);
  }

  private static long longestSystemLog(Site site) {
    return site.machines().stream()
        .mapToLong(each -> site.logs().longestLogOn(each, SYSTEM))
        .max()
        .orElse(0);
  }

  private static void cut(Occasion on) {
    Set<String> others = new TreeSet<>();
    on.site().machines().forEach(each -> others.add(each.name()));
    others.remove(on.target().name());
    Network.Fault cut = Network.Fault.cut(others, Set.of(on.target().name()));
    String what = "the cut from " + others + " to " + on.target();
    on.say(what + " loses an answer");
    on.site().network().add(cut);
    on.endsWith("end of " + what, () -> on.site().network().remove(cut));
  }
}
