package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ProposalResult;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.testkit.internal.actors.LaneExecutor;

/** A replica on a loop starts a write without a message to itself, if its mailbox is empty. */
class ReplicaOnLoopTest {

  private static final List<Loops> STARTED = new CopyOnWriteArrayList<>();

  /** Runs a dispatcher on a single loop. */
  public static final class OneLoop extends ExecutorServiceConfigurator {
    private final Loops loops = new Loops(1, Thread::new);

    /** Called by Pekko. */
    public OneLoop(Config config, DispatcherPrerequisites prerequisites) throws IOException {
      super(config, prerequisites);
      STARTED.add(loops);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new LaneExecutor(task -> loops.execute(0, task));
    }
  }

  /** The first extension ends last, so the loop outlasts the actor system. */
  @RegisterExtension
  @Order(0)
  static final AfterAllCallback stopLoops = context -> STARTED.forEach(Loops::stop);

  @RegisterExtension
  static final TestSystem kit =
      new TestSystem(
          "pekko.actor.default-dispatcher { throughput = 100, executor = \"%s\" }"
              .formatted(OneLoop.class.getName()));

  @Test
  void commandsThatWaitInTheMailbox_becomeOneEvent() {
    TestPartition partition = TestPartition.started(kit, 1, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    partition.commit("alone");

    var answers = // The loop runs nothing else before all commands are sent.
        CompletableFuture.supplyAsync(
            () -> Stream.of("a", "b", "c").map(each -> partition.propose(leader, each)).toList(),
            kit.system().executionContext());

    assertThat(Await.done(answers))
        .map(Await::done)
        .allMatch(ProposalResult.Committed.class::isInstance);
    assertThat(partition.events(leader))
        .map(
            event ->
                event.entries().stream().filter(entry -> entry.kind() == EntryKind.COMMAND).count())
        .filteredOn(commands -> commands > 0)
        .endsWith(3L);
  }
}
