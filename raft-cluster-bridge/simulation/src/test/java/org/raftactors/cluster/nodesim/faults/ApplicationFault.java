package org.raftactors.cluster.nodesim.faults;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.raftactors.cluster.nodesim.judges.Applications;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/** A bad release of the application on one node. Only one node at a time has such a release. */
public enum ApplicationFault implements Action {
  THROWING_APPLICATION,
  HANGING_APPLICATION,
  /** The node is restarted without the named application. */
  MISSING_APPLICATION,
  /** An outvoted replica is a lost copy. So this fault comes only once, like a {@link DataLoss}. */
  CHANGED_APPLY;

  /** A simulated call can hang only on a thread that may block. */
  public static final Map<String, Object> THREADS_THAT_MAY_HANG =
      Map.of(
          "raft-actors.partition.state-machine-dispatcher",
          "pekko.actor.default-blocking-io-dispatcher");

  private static final List<String> CALLS =
      List.of(
          "endBatch",
          "query",
          "snapshot",
          "restore",
          "split",
          "merge",
          "create",
          "createTemporary",
          "discard");

  @Override
  public boolean perform(Occasion on) {
    Site site = on.site();
    if (on.target().isRetired()
        || site.machines().stream().anyMatch(each -> Applications.isFaulty(site, each))) {
      return false;
    }
    return switch (this) {
      case THROWING_APPLICATION -> spoil(on, Symptom.THROWS);
      case HANGING_APPLICATION -> spoil(on, Symptom.HANGS);
      case MISSING_APPLICATION -> leaveOut(on);
      case CHANGED_APPLY -> change(on);
    };
  }

  private boolean spoil(Occasion on, Symptom symptom) {
    Machine machine = on.target();
    boolean onlyNamed = SecondLedger.isIn(machine.settings()) && on.random().nextInt(3) == 0;
    List<String> calls =
        on.random().nextBoolean()
            ? List.of("apply")
            : CALLS.stream().filter(any -> on.random().nextBoolean()).toList();
    // state-machine.md: a read whose query throws is rejected, and no other replica is asked.
    BooleanSupplier rages = on.whileItsStormRages();
    Predicate<String> strikes =
        call ->
            calls.contains(call)
                && (symptom == Symptom.HANGS || !call.equals("query") || rages.getAsBoolean());
    on.say(this + " on " + machine + " in " + calls + (onlyNamed ? " of the named one" : ""));
    Mark mark = onlyNamed ? Mark.BAD_NAMED_APPLICATION : Mark.BAD_APPLICATION;
    on.site().marks(machine).add(mark);
    install(on, new Defect(symptom, strikes, onlyNamed));
    boolean needsARestart = symptom == Symptom.THROWS || on.random().nextBoolean();
    on.endsWith(
        "the application on " + machine + " is corrected",
        () -> {
          on.site().marks(machine).remove(mark);
          machine.application().correct();
          if (needsARestart) {
            restart(machine);
          }
        });
    return true;
  }

  /** A defect comes with a deployment, or shows in a process that has worked so far. */
  private static void install(Occasion on, Defect defect) {
    on.target().application().spoil(defect);
    if (on.random().nextBoolean()) {
      restart(on.target());
    }
  }

  private static boolean leaveOut(Occasion on) {
    Machine machine = on.target();
    String key = SecondLedger.KEYS.get(0);
    if (on.site().serving().stream()
        .flatMap(each -> each.process().partitions().stream())
        .noneMatch(each -> SecondLedger.holds(each, key))) {
      return false;
    }
    on.say("restart " + machine + " without the named application");
    on.site().marks(machine).add(Mark.BAD_NAMED_APPLICATION);
    machine.settings().remove(SecondLedger.SETTING);
    restart(machine);
    on.endsWith(
        "restart " + machine + " with the named application",
        () -> {
          on.site().marks(machine).remove(Mark.BAD_NAMED_APPLICATION);
          machine.settings().put(SecondLedger.SETTING, true);
          restart(machine);
        });
    return true;
  }

  private boolean change(Occasion on) {
    Site site = on.site();
    Machine machine = on.target();
    if (site.hasRiskedCopies() || site.fewestVoters() < 3 || !Copies.canSpare(site, machine)) {
      return false;
    }
    on.say(this + " on " + machine);
    site.part(Applications.class).change(machine);
    install(on, new Defect(Symptom.DIFFERS, any -> false, false));
    on.endsWith(
        machine + " gets the former apply again",
        () -> {
          machine.application().correct();
          restart(machine);
        });
    return true;
  }

  /** A node that is meant to be down stays down. */
  private static void restart(Machine machine) {
    machine.hold();
    machine.release();
  }
}
