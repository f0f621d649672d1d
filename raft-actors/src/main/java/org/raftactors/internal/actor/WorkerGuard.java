package org.raftactors.internal.actor;

import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.LeaderWork;
import org.raftactors.Leadership;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * Turns whatever the actor of a {@link LeaderWork} throws into an ordinary failure of that actor.
 * Pekko would end the process for some errors, and then the process of the next leader.
 */
final class WorkerGuard extends BehaviorInterceptor<Object, Object> {

  private WorkerGuard() {
    super(Object.class);
  }

  /** Returns a behavior that calls the factory within its new actor. */
  @SuppressWarnings("unchecked") // the parent sends it nothing
  static Behavior<Object> around(LeaderWork work, Leadership leadership) {
    return Behaviors.intercept(
        WorkerGuard::new, Behaviors.setup(own -> (Behavior<Object>) work.create(leadership)));
  }

  @Override
  public Behavior<Object> aroundStart(
      TypedActorContext<Object> context, PreStartTarget<Object> target) {
    return guarded(() -> target.start(context));
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    return guarded(() -> target.apply(context, message));
  }

  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
    return guarded(() -> target.apply(context, signal));
  }

  private static Behavior<Object> guarded(Supplier<Behavior<Object>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new IllegalStateException("the work of a leader threw " + e.getClass().getName(), e);
    }
  }
}
