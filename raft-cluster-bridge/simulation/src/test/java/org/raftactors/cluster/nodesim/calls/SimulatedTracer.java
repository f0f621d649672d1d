package org.raftactors.cluster.nodesim.calls;

import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.tracing.Tracer;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Samples every second request of a process, so that all judges see traced requests, messages and
 * calls beside untraced ones.
 */
public final class SimulatedTracer implements Tracer {

  /** The processes trace if the settings have this path. */
  public static final String SETTING = "simulation.traces";

  /** Counts the commands that have an attempt of a call as their parent. */
  public static final String OUTCOME = "traces: outcome";

  private static final long CALLED = 1;

  private final World world;
  private long requests;

  private SimulatedTracer(World world) {
    this.world = world;
  }

  public static void installIfWanted(ActorSystem<?> system, World world) {
    if (system.settings().config().hasPath(SETTING)) {
      Tracing.get(system).install(new SimulatedTracer(world));
    }
  }

  @Override
  public boolean isSampling() {
    return ++requests % 2 == 0;
  }

  @Override
  public Open begin(
      String name, Kind kind, @Nullable Trace parent, Map<String, String> attributes) {
    if (parent != null && parent.span() == CALLED) {
      world.count(OUTCOME);
    }
    long id = parent == null ? requests : parent.low();
    return new Begun(new Trace(~id, id, name.startsWith("call") ? CALLED : -1, (byte) 1));
  }

  private record Begun(Trace trace) implements Open {
    @Override
    public Runnable enter() {
      return () -> {};
    }

    @Override
    public void end(@Nullable String failure) {}
  }
}
