package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.internal.machine.Command;

/**
 * A classic actor normally has one batch in flight. After a restart, it takes the answer to the
 * last batch of its earlier instance for its own answer, and sends a second batch too early.
 */
@Tag("long")
class RestartedActorTest {

  private static final String ID = "a";

  private record Crash(String event) {}

  private record Persist(Object event) {}

  private record Defer(String value) {}

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> deferred = new CompletableFuture<>();
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private final ActorRef actor =
      ((ExtendedActorSystem) journal.system.classicSystem())
          .systemActorOf(Props.create(Restarting.class, () -> new Restarting()), "restarting");

  @Test
  void deferredCall_doesNotAcknowledgeAnEarlierEvent() {
    var append = restartBefore(new Persist("2"), new Defer("afterwards"));

    assertThat(handled).isEmpty();

    append.deliver();
    await(deferred);
    assertThat(handled).containsExactly("stored 2", "deferred afterwards");
  }

  @Test
  void secondBatch_doesNotPassTheFence_afterTheFirstHasFailed() {
    var append = restartBefore(new Persist("2"), new Persist("3"));
    var stale = (Command.Append) append.request();

    cluster.apply(new Command.Append(ID, new UUID(0, 0), 1, 2, stale.events()));
    append.deliver();

    await(failed);
    assertThat(journal.recover(ID)).hasSize(2);
  }

  /** Gives the new instance's first append, once the journal has got the batch after it. */
  private ScriptedCluster.Held restartBefore(Object... commands) {
    var old = cluster.hold(Command.Append.class);
    var next = cluster.hold(Command.Append.class);
    actor.tell(new Crash("1"), ActorRef.noSender());
    old.request();
    List.of(commands).forEach(command -> actor.tell(command, ActorRef.noSender()));
    old.deliver();
    next.request();
    awaitTheActor();
    journal.entity("b", "passes through the journal's mailbox");
    awaitTheActor();
    return next;
  }

  private void awaitTheActor() {
    var reached = new CompletableFuture<Void>();
    actor.tell(reached, ActorRef.noSender());
    await(reached);
  }

  private final class Restarting extends AbstractPersistentActor {
    @Override
    public String persistenceId() {
      return ID;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().matchAny(ignored -> {}).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Crash.class, this::crash)
          .match(Persist.class, it -> persistAsync(it.event, e -> handled.add("stored " + e)))
          .match(Defer.class, it -> deferAsync(it.value, this::onDeferred))
          .match(
              CompletableFuture.class, reached -> ((CompletableFuture<?>) reached).complete(null))
          .build();
    }

    private void crash(Crash crash) {
      persistAsync((Object) crash.event, event -> {});
      throw new IllegalStateException("a mistake after persistAsync");
    }

    private void onDeferred(Object value) {
      handled.add("deferred " + value);
      deferred.complete(null);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long number) {
      failed.complete(null);
    }
  }
}
