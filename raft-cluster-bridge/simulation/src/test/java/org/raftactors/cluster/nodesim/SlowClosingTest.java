package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.testkit.internal.actors.SlicedTask;

/** An actor system waits for a state machine that closes slowly, but not without a limit. */
@Tag("long")
class SlowClosingTest {
  private final SteeredCluster cluster =
      new SteeredCluster(1, ApplicationFault.THREADS_THAT_MAY_HANG, false);
  private final Machine machine = cluster.node(1);

  private final class SlowToClose implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return out -> {};
    }

    @Override
    public void restore(SnapshotReader in) {}

    @Override
    public void close() {
      Objects.requireNonNull(SlicedTask.current())
          .pause(self -> cluster.world.after(Duration.ofSeconds(200), self::goOnLater));
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void actorSystem_terminatesAfterAWhile_ifAStateMachineHangsInClose() {
    var application = RaftApplication.of(Ledger.CODECS, partition -> new SlowToClose());
    machine.install(process -> process.node().start(application));
    cluster.start();
    ActorSystem<?> system = machine.process().system();

    var stop = cluster.send(machine, RaftNode::stop);
    machine.stop();

    cluster.pass(25);
    assertThat(stop).isNotDone();
    assertThat(system.whenTerminated().isCompleted()).isFalse();
    cluster.pass(45);
    assertThat(system.whenTerminated().isCompleted()).isTrue();
  }
}
