package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Read;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.HostAnswers;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Connects the {@link Watches} of a replica with its rows and its reads. They exist only while a
 * client watches, so other replicas do no work for them. Belongs to the {@link StateMachineHost}.
 */
final class HostWatches implements BackgroundDuty {
  private static final Duration SWEEP_EVERY = Duration.ofSeconds(5);

  private record Running(Watches watches, Recorder recorder) {}

  private final ActorSystem<?> system;
  private final HostAnswers<?, ?> answers;
  private final HostTasks tasks;

  private @Nullable Running running;
  private @Nullable Cancellable timer;

  HostWatches(ActorSystem<?> system, HostAnswers<?, ?> answers, HostTasks tasks) {
    this.system = system;
    this.answers = answers;
    this.tasks = tasks;
  }

  /** Serves a read whose query is a {@link WatchRequest}. */
  void receive(Read read, @Nullable Recorder recorder, LogPosition position) {
    WatchRequest request;
    try {
      request = WatchRequest.decode(read.query());
    } catch (IllegalArgumentException e) {
      answers.tellReader(read, CoreAnswers.refused(RejectCause.QUERY_UNREADABLE, Duration.ZERO));
      return;
    }
    Token token = answers.takeOver(read, position);
    if (token == null) {
      return;
    } else if (recorder == null || !recorder.records()) {
      tell(read, WatchAnswer.REFUSED, token);
      return;
    }
    Watches watches = running == null ? start(recorder) : running.watches();
    watches.receive(request, now(), answer -> tell(read, answer, token));
    if (watches.isEmpty()) {
      stop();
    }
  }

  private static void tell(Read read, WatchAnswer answer, Token token) {
    read.replyTo().unsafeUpcast().tell(new ReadResult.Answered<>(answer.encode(), token));
  }

  private long now() {
    return ProcessEnvironment.of(system).nanoTime();
  }

  private Watches start(Recorder recorder) {
    var random = ProcessEnvironment.of(system).random();
    Watches watches =
        new Watches(
            MemoryPlan.share(system, HeapUse.WAITS),
            Watches.Total.ID.apply(system),
            random::nextLong);
    running = new Running(watches, recorder);
    recorder.reportChanges(watches::changed);
    sweepLater(watches);
    return watches;
  }

  private void sweepLater(Watches watches) {
    timer =
        tasks.after(
            SWEEP_EVERY,
            () -> {
              if (watches.isEmpty()) {
                return; // The timer rang before it was cancelled.
              }
              watches.expire(now());
              if (watches.isEmpty()) {
                stop();
              } else {
                sweepLater(watches);
              }
            });
  }

  @Override
  public void batchEnded() {
    if (running != null) {
      running.watches().tellChanges();
    }
  }

  /** Drops all watches. Call it before the rows change in any other way than by commands. */
  @Override
  public void stop() {
    Running ended = running;
    running = null;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    if (ended != null) {
      ended.recorder().reportChanges(null);
      ended.watches().dropAll();
    }
  }
}
