package org.raftactors.journal.internal.connection;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.LeaderWork;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;

/**
 * Runs a {@link Sweeper} for each partition of the journal that this node leads. It notes the
 * slices in which a command may have left rows, so that the sweepers need not wake idle partitions.
 */
final class Sweepers implements Extension {

  private static final class Id extends ExtensionId<Sweepers> {
    static final Id INSTANCE = new Id();

    @Override
    public Sweepers createExtension(ActorSystem<?> system) {
      return new Sweepers(system);
    }
  }

  private final ActorSystem<?> system;
  private final JournalMachine machine = new JournalMachine();
  private final Set<Integer> touchedSlices = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isStarted = new AtomicBoolean();

  private Sweepers(ActorSystem<?> system) {
    this.system = system;
  }

  static Sweepers of(ActorSystem<?> system) {
    return system.registerExtension(Id.INSTANCE);
  }

  /** Gives the journal's state machine for this node. The notes never influence its rows. */
  DiskMachine<Command, Query, Answer> machine() {
    return new NotingMachine();
  }

  /** Like the machine that it wraps, it takes writes while the clocks may be about to leap. */
  private final class NotingMachine implements DiskMachine<Command, Query, Answer>, Timeless {
    @Override
    public Answer apply(ApplyContext context, Command command, DiskState state) {
      if (command instanceof Command.HideEvents
          || command instanceof Command.HideSnapshots
          || command instanceof Command.SavePart
          || command instanceof Command.Erase) {
        touchedSlices.add(command.slice());
      }
      return machine.apply(context, command, state);
    }

    @Override
    public Answer query(Query query, DiskState state) {
      return machine.query(query, state);
    }
  }

  /**
   * Registers the leader work, once. That starts all replicas of the node, so it happens after a
   * delay, in which the node can start its replicas in its own order.
   */
  void start(Supplier<JournalCluster> connect, BiConsumer<String, LeaderWork> register) {
    if (isStarted.compareAndSet(false, true)) {
      // Unlike a plain task, the message of a timer is dropped when the actor system terminates.
      Behavior<Done> starter =
          Behaviors.withTimers(
              timers -> {
                timers.startSingleTimer(Done.done(), Sweeper.INTERVAL);
                return Behaviors.receiveMessage(
                    due -> {
                      register.accept("raft-journal-sweeper", work(connect.get()));
                      return Behaviors.stopped();
                    });
              });
      system.systemActorOf(starter, "raft-journal-sweepers", OwnActors.PROPS);
    }
  }

  private LeaderWork work(JournalCluster journal) {
    return leadership -> Sweeper.create(leadership.partition(), journal, touchedSlices);
  }
}
