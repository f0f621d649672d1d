package org.raftactors.cluster.internal.operations.moves;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.placement.ReshapeAdvisor;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.settings.AutoReshapeSettings;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.event.Level;

/**
 * Opens the splits and merges that the {@link ReshapeAdvisor} wants, while this node leads the
 * system partition. Nothing is durable. Each command names the version of its map, so a deposed
 * node or a repetition opens no second plan.
 */
final class AutoReshaper extends AbstractBehavior<AutoReshaper.Event> {

  /** Message to this actor, from itself. */
  sealed interface Event {}

  private record Tick() implements Event {}

  private record Polled(ReshapeAdvisor advisor, Reports reports) implements Event {}

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final ProcessEnvironment process;
  private final TimerScheduler<Event> timers;
  private final AutoReshapeSettings settings;
  private final ReportPolls polls;
  private final NodeState state;
  private final Monitor monitor;
  private @Nullable ReshapeAdvisor advisor;

  private AutoReshaper(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      AutoReshapeSettings settings,
      ReportPolls polls) {
    super(context);
    this.process = ProcessEnvironment.of(context.getSystem());
    this.timers = timers;
    this.settings = settings;
    this.polls = polls;
    this.state = polls.state();
    this.monitor = Monitor.get(context.getSystem());
    pause(List.of());
  }

  static Behavior<Event> create(AutoReshapeSettings settings, ReportPolls polls) {
    Behavior<Event> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(timers -> new AutoReshaper(context, timers, settings, polls)));
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Polled.class, this::onPolled)
        .build();
  }

  private Behavior<Event> onTick() {
    if (!SystemLeadership.bySample(getContext().getSystem()) || !state.map().isCurrent()) {
      advisor = null;
      pause(List.of());
      return this;
    }
    ReshapeAdvisor present =
        advisor == null ? new ReshapeAdvisor(settings, process.nanoTime()) : advisor;
    advisor = present;
    getContext()
        .pipeToSelf(
            polls.refresh(present.toAsk(state.map())),
            (reports, never) -> new Polled(present, reports));
    return this;
  }

  private Behavior<Event> onPolled(Polled polled) {
    ClusterMap map = state.map();
    List<Intent> intents =
        polled
            .advisor()
            .advise(map, polled.reports(), polls.placement().sight(), process.nanoTime());
    only(Intent.Step.class, intents).findFirst().ifPresent(step -> propose(step, map));
    pause(only(Intent.Wait.class, intents).toList());
    return this;
  }

  private static <T> Stream<T> only(Class<T> kind, List<Intent> intents) {
    return intents.stream().filter(kind::isInstance).map(kind::cast);
  }

  private void pause(List<Intent.Wait> waits) {
    polls.placement().reshapeWaits(waits);
    timers.startSingleTimer(new Tick(), polls.placement().reportInterval());
  }

  /** A step that is lost or stale is due again in the next round. */
  private void propose(Intent.Step step, ClusterMap map) {
    ActorRef<RaftPartition.Command> system = state.replica(ClusterMap.SYSTEM).orElse(null);
    if (system == null) {
      return;
    }
    var unused =
        DirectAsk.<RaftPartition.Command, ProposalResult<SystemAnswer>>detached(
                system,
                replyTo -> Propose.of(SystemMachine.CODECS.command(), step.command(), replyTo),
                PATIENCE,
                getContext().getSystem())
            .thenAccept(
                result -> {
                  if (result instanceof ProposalResult.Committed<SystemAnswer> committed
                      && committed.result() instanceof SystemAnswer.Done) {
                    monitor.report(Level.INFO, MapWords.of(step, map));
                  }
                });
  }
}
