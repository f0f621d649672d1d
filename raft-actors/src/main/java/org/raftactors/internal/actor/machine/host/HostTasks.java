package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Work of the {@link StateMachineHost} that ends on other threads. During a pause its messages wait
 * here, in order; the apply backlog and the bound on reads limit them. Nothing is durable.
 */
final class HostTasks {

  final @Nullable TestClock testClock;

  private final ActorContext<HostMessage> actor;
  private final Tracing tracing;
  private final String label;
  private final Consumer<HostMessage> handler;
  private final ArrayDeque<HostMessage> waiting = new ArrayDeque<>(0);
  private boolean paused;

  /** Guards the next two fields, and is busy for a test clock while steps are on their way. */
  private final Object mailbox = new Object();

  private int inMailbox;
  private boolean hasStopped;

  HostTasks(ActorContext<HostMessage> actor, String label, Consumer<HostMessage> handler) {
    this.actor = actor;
    this.testClock = TestClock.of(actor.getSystem());
    this.tracing = Tracing.get(actor.getSystem());
    this.label = label;
    this.handler = apart(handler);
  }

  /** Runs each step outside of all requests, so that none finds what another left in the thread. */
  <T> Consumer<T> apart(Consumer<T> step) {
    return input -> tracing.ofNoRequest().run(() -> step.accept(input));
  }

  /**
   * Runs the host's first step, and returns the behavior that receives its messages. A message may
   * bring the trace of one request along, so each step runs outside of all requests.
   *
   * @param last runs when the host stops. It also runs if the first step throws, since Pekko sends
   *     no signal to an actor that has no behavior yet.
   */
  Behavior<HostMessage> behavior(Runnable first, Runnable last) {
    try {
      tracing.ofNoRequest().run(first);
    } catch (Throwable e) {
      noteStop();
      last.run();
      throw e;
    }
    return Behaviors.receive(HostMessage.class)
        .onAnyMessage(
            message -> {
              TestClock.note(testClock, this, true);
              try {
                receive(message);
              } finally {
                TestClock.note(testClock, this, false);
              }
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            signal -> {
              noteStop();
              last.run();
              return Behaviors.same();
            })
        .build();
  }

  private void receive(HostMessage message) {
    if (message instanceof HostMessage.Continue ended) {
      tracing.ofNoRequest().run(ended.next());
    } else if (paused) {
      waiting.add(message);
    } else {
      handler.accept(message);
    }
    while (!paused && !waiting.isEmpty()) {
      handler.accept(waiting.remove());
    }
  }

  /** Has a message handled before all that wait. */
  void next(HostMessage message) {
    waiting.addFirst(message);
  }

  /** Has a message handled after all that wait. */
  void last(HostMessage message) {
    actor.getSelf().tell(message);
  }

  /** Runs a step in the host, also during a pause. A test clock waits for it. For any thread. */
  void soon(Runnable step) {
    Runnable counted = step;
    if (testClock != null) {
      countInMailbox(1);
      counted =
          () -> {
            countInMailbox(-1);
            step.run();
          };
    }
    actor.getSelf().tell(new HostMessage.Continue(counted));
  }

  private void countInMailbox(int change) {
    synchronized (mailbox) {
      inMailbox += change;
      TestClock.note(testClock, mailbox, inMailbox > 0 && !hasStopped);
    }
  }

  private void noteStop() {
    synchronized (mailbox) {
      hasStopped = true;
      TestClock.note(testClock, mailbox, false);
    }
  }

  /** Goes on in the host when work has ended, also during a pause. A failure ends the replica. */
  <T> void when(CompletionStage<T> work, Consumer<T> next) {
    actor.pipeToSelf(
        work,
        (result, failure) ->
            new HostMessage.Continue(
                () -> {
                  if (failure != null) {
                    throw RecoveredStateMachine.failureOf(label, failure);
                  }
                  next.accept(result);
                }));
  }

  /** The same, and no other message is handled until then. */
  <T> void pauseFor(CompletionStage<T> work, Consumer<T> next) {
    paused = true;
    when(
        work,
        result -> {
          paused = false;
          next.accept(result);
        });
  }

  /**
   * Runs a step after a delay, and a test clock then waits for it. So a step that sets its timer
   * again runs for each period of a long move.
   */
  void exactlyAfter(Duration delay, Runnable next) {
    var unused =
        testClock == null
            ? after(delay, next)
            : testClock.atLatest(TimerLimit.cut(delay), () -> soon(next), Runnable::run);
  }

  /** Runs a step after a delay. A test clock can move on before the step has begun. */
  Cancellable after(Duration delay, Runnable next) {
    ActorRef<HostMessage> self = actor.getSelf();
    HostMessage message = new HostMessage.Continue(next);
    return testClock == null
        ? actor.scheduleOnce(TimerLimit.cut(delay), self, message)
        : testClock.atLatest(TimerLimit.cut(delay), () -> self.tell(message), Runnable::run);
  }
}
