package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Flaws;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.money.Rules;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * The application of one process that records. No two builds make the same booking, so the judges
 * notice if a command runs again where its record should count.
 */
public final class Build {

  /** Counts the random exceptions. */
  public static final String THROWN = "recording: exception";

  private static final String JUDGE = "recording";

  /** A bad command looks this often whether it has been aborted or fixed. */
  private static final Duration SLICE = Duration.ofMillis(100);

  private final Machine machine;
  private final SimulatedProcess process;
  private final World world;
  private final WriteAlarms alarms;
  private final RandomGenerator random;
  private final Rules rules;
  private final int failingPercent;
  private final Monitor monitor;
  private final Optional<Calls<String>> handlers;
  private long thrown;
  private long forgotten;

  private Build(Machine machine, WriteAlarms alarms) {
    this.machine = machine;
    this.process = machine.process().process();
    this.world = process.world();
    this.alarms = alarms;
    this.monitor = Monitor.get(machine.process().system());
    this.random = world.random("build of " + process.name());
    this.rules = Rules.draw(random, () -> process.name() + "@" + world.now() / 1_000_000);
    this.failingPercent = List.of(0, 1, 3, 20).get(random.nextInt(4));
    this.handlers = machine.observer().handlersOf(machine);
    process.onEnd(this::judgeAlarms);
    watchAlarms();
  }

  /** Returns the build of a machine's present process. */
  static Build of(Machine machine) {
    WriteAlarms alarms = WriteAlarms.get(machine.process().system());
    return machine.process().process().shared(Build.class, () -> new Build(machine, alarms));
  }

  Optional<Calls<String>> handlers() {
    return handlers;
  }

  private void watchAlarms() {
    if (process.isAlive()) {
      judgeAlarms();
      for (; forgotten < monitor.total(Counter.FORGOTTEN_PAIRS); forgotten++) {
        world.count("forgetting: pair forgotten");
      }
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
          boolean dividesADelivery = context.sender().isPresent() && context.commandsInEntry() > 1;
          spend(Duration.ofMillis(random.nextInt(dividesADelivery ? 200 : 40)));
        }
        machine.observer().flaws().of(command).ifPresent(flaw -> misbehave(flaw, command, state));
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

  private void misbehave(Flaw flaw, String command, DiskState state) {
    Flaws flaws = machine.observer().flaws();
    flaws.begins(command);
    thrown++; // The command may throw or be aborted.
    world.trace().add(process.name(), "runs " + command + " with " + flaw);
    for (long left = flaw.time().dividedBy(SLICE); left > 0; left--) {
      spend(SLICE);
      if (flaws.of(command).isEmpty()) {
        return;
      } else if (flaw.activity() == Flaw.Activity.READS) {
        var unused = state.of(Order.parse(command).account()).get("any", PlainCodecs.TEXT);
      } else if (flaw.activity() == Flaw.Activity.WAITS && Thread.interrupted()) {
        world.count("bad command: interrupted");
        throw new RandomFailure(command);
      }
    }
    if (flaw.kind() == Flaw.Kind.THROWING_LATE) {
      throw new RandomFailure(command);
    }
  }

  /** Lets everything else go on for a while. An interrupt stays pending. */
  private void spend(Duration time) {
    SlicedTask task = SlicedTask.current();
    if (task != null) { // It is null while the threads are unwound at the end of a run.
      task.pause(self -> world.after(time, self::goOnLater));
    }
  }

  private static final class RandomFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RandomFailure(String command) {
      super(command, null, false, false);
    }
  }
}
