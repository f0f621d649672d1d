package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Rules;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.monitoring.WriteAlarms;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.testkit.actors.SlicedTask;

/**
 * The application of one process that records. No two builds make the same booking, so the judges
 * notice if a command runs again where its record should count.
 */
public final class Build {

  /** Counts the random exceptions. */
  public static final String THROWN = "recording: exception";

  private static final String JUDGE = "recording";

  private final Machine machine;
  private final SimulatedProcess process;
  private final World world;
  private final WriteAlarms alarms;
  private final RandomGenerator random;
  private final Rules rules;
  private final int failingPercent;
  private long thrown;

  private Build(Machine machine, WriteAlarms alarms) {
    this.machine = machine;
    this.process = machine.process().process();
    this.world = process.world();
    this.alarms = alarms;
    this.random = world.random("build of " + process.name());
    this.rules = Rules.draw(random, () -> process.name() + "@" + world.now() / 1_000_000);
    this.failingPercent = List.of(0, 1, 3, 20).get(random.nextInt(4));
    process.onEnd(this::judgeAlarms);
    watchAlarms();
  }

  /** Returns the build of a machine's present process. */
  static Build of(Machine machine) {
    WriteAlarms alarms = WriteAlarms.get(machine.process().system());
    return machine.process().process().shared(Build.class, () -> new Build(machine, alarms));
  }

  private void watchAlarms() {
    if (process.isAlive()) {
      judgeAlarms();
      world.after(Duration.ofMillis(500), this::watchAlarms);
    }
  }

  private void judgeAlarms() {
    if (alarms.voidEntries() > 0) {
      world.fail(JUDGE, process + " has applied a void entry, so a forecast was wrong");
    } else if (alarms.failedCommands() > thrown) {
      world.fail(JUDGE, process + " has recorded a failure that its build has not caused");
    }
  }

  /** Returns the code, which tells the judges of no outcome, since it may run in vain. */
  DiskMachine<String, String, String> code(PartitionId partition) {
    Bank bank =
        new Bank(new DiskLedger(partition, Ledger.UNOBSERVED, false), rules, (at, booking) -> {});
    return new DiskMachine<>() {
      @Override
      public String apply(ApplyContext context, String command, DiskState state) {
        String result = bank.apply(context, command, state);
        SlicedTask task = SlicedTask.current();
        if (task != null && Bank.has(command) && random.nextInt(10) == 0) { // A round ends late.
          task.pause(self -> world.after(Duration.ofMillis(random.nextInt(40)), self::goOnLater));
        }
        if (random.nextInt(100) < failingPercent && machine.observer().letsFail(context, command)) {
          thrown++;
          world.count(THROWN);
          throw new RandomFailure(command);
        }
        return result;
      }

      @Override
      public String query(String query, DiskState state) {
        return bank.query(query, state);
      }
    };
  }

  private static final class RandomFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RandomFailure(String command) {
      super(command, null, false, false);
    }
  }
}
