package org.raftactors.cluster.archive;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.archive.WriteGate;
import org.raftactors.cluster.state.NodeState;
import org.raftactors.remoting.LargeMessages;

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

  private ArchiveAgent(ActorSystem<?> system, NodeState state) {
    this.system = system;
    this.state = state;
    this.gate = WriteGate.get(system);
  }

  /** Starts the actor of a node. */
  public static void start(ActorSystem<?> system, NodeState state) {
    Behavior<ArchiveMessage.Request> behavior =
        Behaviors.receiveMessage(new ArchiveAgent(system, state)::receive);
    system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()), NAME, Props.empty());
  }

  private Behavior<ArchiveMessage.Request> receive(ArchiveMessage.Request message) {
    if (message instanceof ArchiveMessage.Pause pause) {
      long number = gate.close(state.clusterId(), Duration.ofMillis(pause.longestMillis()));
      pause.replyTo().tell(new ArchiveMessage.Paused(number));
    } else if (message instanceof ArchiveMessage.Resume resume) {
      resume(resume);
    }
    return Behaviors.same();
  }

  private void resume(ArchiveMessage.Resume resume) {
    WriteGate.Opened opened = gate.open(state.clusterId(), resume.number());
    // After a standstill, another process may have acknowledged writes with this node's disk.
    boolean unbroken = opened.unbroken() && state.standstill().isRuledOut();
    ArchiveMessage.Ends ends = ArchiveMessage.Ends.of(unbroken, opened.ends());
    long bytes = (long) NUMBER_BYTES * ends.numbers().length;
    LargeMessages.get(system)
        .answerCommand(resume.replyTo(), ends, bytes, ArchiveMessage.Ends.of(false, List.of()));
  }
}
