package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * The actor through which the archiver reaches a node. Every node has it, whatever its settings
 * are. It keeps nothing.
 */
public final class ArchiveAgent {

  static final String NAME = "raft-log-archive";

  /** The most bytes that a number takes in a message. */
  private static final int NUMBER_BYTES = 9;

  private final ActorSystem<?> system;
  private final NodeState state;
  private final WriteGate gate;
  private final @Nullable ArchiveDuties duties;

  private ArchiveAgent(Surroundings node) {
    this.system = node.system();
    this.state = node.state();
    this.duties = node.settings().isOn() ? new ArchiveDuties(node) : null;
    this.gate = WriteGate.get(system);
  }

  /**
   * Starts the actor of a node.
   *
   * @throws IllegalArgumentException if the settings name no store that can be made
   */
  public static void start(Surroundings node) {
    ArchiveAgent agent = new ArchiveAgent(node);
    Behavior<ArchiveMessage.Request> behavior =
        Behaviors.withTimers(
            timers -> {
              if (agent.duties != null) {
                timers.startTimerWithFixedDelay(
                    ArchiveMessage.Tick.INSTANCE, Duration.ofSeconds(1));
              }
              return Behaviors.receiveMessage(agent::receive);
            });
    node.system()
        .systemActorOf(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
            NAME,
            OwnActors.PROPS);
  }

  private Behavior<ArchiveMessage.Request> receive(ArchiveMessage.Request message) {
    if (message instanceof ArchiveMessage.Pause pause) {
      long number = gate.close(state.clusterId(), Duration.ofMillis(pause.longestMillis()));
      pause.replyTo().tell(new ArchiveMessage.Paused(number));
    } else if (message instanceof ArchiveMessage.Resume resume) {
      resume(resume);
    } else if (message instanceof ArchiveMessage.News news) {
      ArchiveWatch.get(system).heard(news);
    } else if (duties != null && message instanceof ArchiveMessage.Demand demand) {
      duties.answer(demand);
    } else if (duties != null) {
      duties.tick();
    }
    return Behaviors.same();
  }

  private void resume(ArchiveMessage.Resume resume) {
    WriteGate.Opened opened = gate.open(state.clusterId(), resume.number());
    // After a standstill, another process may have acknowledged writes with this node's disk.
    boolean unbroken = opened.unbroken() && state.standstill().isRuledOut();
    ArchiveWatch.get(system).paused(unbroken ? opened.ends() : List.of());
    ArchiveMessage.Ends ends = ArchiveMessage.Ends.of(unbroken, opened.ends());
    long bytes = (long) NUMBER_BYTES * ends.numbers().length;
    LargeMessages.get(system)
        .answerCommand(resume.replyTo(), ends, bytes, ArchiveMessage.Ends.of(false, List.of()));
  }
}
