package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * The actor through which the archiver and the backups reach a node. Every node has it, whatever
 * its settings are. It keeps nothing durable.
 */
public final class ArchiveAgent {

  static final String NAME = "raft-log-archive";

  /** The most bytes that a number takes in a message. */
  private static final int NUMBER_BYTES = 9;

  private final ActorSystem<?> system;
  private final NodeState state;
  private final WriteGate gate;
  private final BackupKeeper keeper;
  private final @Nullable ArchiveDuties duties;

  private ArchiveAgent(Surroundings node) {
    this.system = node.system();
    this.state = node.state();
    this.duties = node.settings().isOn() ? new ArchiveDuties(node) : null;
    this.gate = WriteGate.get(system);
    this.keeper = new BackupKeeper(node);
  }

  /**
   * Starts the actor of a node, and returns the source of the snapshots for its backups.
   *
   * @throws IllegalArgumentException if the settings name no store that can be made
   */
  public static NodeBackup.Cuts start(Surroundings node) {
    ArchiveAgent agent = new ArchiveAgent(node);
    Behavior<ArchiveMessage.Request> behavior =
        Behaviors.setup(context -> Behaviors.withTimers(timers -> agent.behavior(context, timers)));
    node.system()
        .systemActorOf(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
            NAME,
            OwnActors.PROPS);
    return (confirmed, within, cancelled) ->
        new BackupAttempts(node, agent.keeper, confirmed, within, cancelled).begin();
  }

  private Behavior<ArchiveMessage.Request> behavior(
      ActorContext<ArchiveMessage.Request> context, TimerScheduler<ArchiveMessage.Request> timers) {
    if (duties != null) {
      timers.startTimerWithFixedDelay(ArchiveMessage.Tick.INSTANCE, Duration.ofSeconds(1));
    }
    return Behaviors.receive(
        (same, message) -> {
          receive(message, context, timers);
          return Behaviors.same();
        },
        (same, stopOrRestart) -> {
          keeper.releaseAll(context);
          return Behaviors.same();
        });
  }

  private void receive(
      ArchiveMessage.Request message,
      ActorContext<ArchiveMessage.Request> context,
      TimerScheduler<ArchiveMessage.Request> timers) {
    if (message instanceof ArchiveMessage.Pause pause) {
      pause(pause);
    } else if (message instanceof ArchiveMessage.Resume resume) {
      resume(resume);
    } else if (message instanceof ArchiveMessage.Keep keep) {
      keeper.keep(keep, context, timers);
    } else if (message instanceof ArchiveMessage.Release release) {
      timers.cancel(release.backup());
      keeper.release(release.backup(), context);
    } else if (message instanceof ArchiveMessage.News news) {
      ArchiveWatch.get(system).heard(news);
    } else if (duties != null && message instanceof ArchiveMessage.Demand demand) {
      duties.answer(demand);
    } else if (duties != null) {
      duties.tick();
    }
  }

  private void pause(ArchiveMessage.Pause pause) {
    Duration longest = Duration.ofMillis(pause.longestMillis());
    long number = gate.close(state.clusterId(), longest, purpose(pause.forBackup()));
    Optional<ArchiveMessage.Ends> ends =
        pause.forBackup()
            ? Optional.of(ends(gate.look(state.clusterId(), number)))
            : Optional.empty();
    LargeMessages.get(system)
        .answerCommand(
            pause.replyTo(),
            new ArchiveMessage.Paused(number, ends),
            ends.map(ArchiveAgent::mostBytes).orElse(0L),
            new ArchiveMessage.Paused(WriteGate.NO_PAUSE, Optional.empty()));
  }

  private static WriteGate.Purpose purpose(boolean forBackup) {
    return forBackup ? WriteGate.Purpose.BACKUP : WriteGate.Purpose.POINT;
  }

  /** After a standstill, another process may have acknowledged writes with this node's disk. */
  private ArchiveMessage.Ends ends(WriteGate.Opened opened) {
    return ArchiveMessage.Ends.of(
        opened.unbroken() && state.standstill().isRuledOut(), opened.ends());
  }

  private static long mostBytes(ArchiveMessage.Ends ends) {
    return (long) NUMBER_BYTES * ends.numbers().length;
  }

  private void resume(ArchiveMessage.Resume resume) {
    boolean forBackup = resume.targets().isPresent();
    resume.targets().ifPresent(targets -> keeper.cut(targets.backup(), targets.indexes()));
    WriteGate.Opened opened = gate.open(state.clusterId(), resume.number(), purpose(forBackup));
    ArchiveMessage.Ends ends = ends(opened);
    if (!forBackup) {
      ArchiveWatch.get(system).paused(ends.unbroken() ? opened.ends() : List.of());
    }
    LargeMessages.get(system)
        .answerCommand(
            resume.replyTo(), ends, mostBytes(ends), ArchiveMessage.Ends.of(false, List.of()));
  }
}
