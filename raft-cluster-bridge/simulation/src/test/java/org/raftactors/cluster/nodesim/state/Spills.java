package org.raftactors.cluster.nodesim.state;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * Treats entries with several commands as if they were huge. Their rows <i>spill</i>, which means
 * that they reach the database before the entry ends. The other replicas of the node go on between
 * two commands, as they do on real threads.
 *
 * <p>In half of the runs with transfers, clients send atomic batches, some of which are refused at
 * their last command.
 */
public final class Spills {

  /** Entries spill, and clients send batches of payments, if the settings have this path. */
  public static final String SETTING = "simulation.spills";

  /** Counts the pauses within entries that have spilled. */
  public static final String PAUSED = "state on disk: pause in a spilled entry";

  private static final Duration LONGEST_PAUSE = Duration.ofMillis(40);

  private final Machine machine;
  private boolean hasSpilled;

  /** Returns a shape whose entries spill, and whose state machines have threads that can pause. */
  public static Shape addTo(Shape shape) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.putAll(ApplicationFault.THREADS_THAT_MAY_HANG);
    settings.put(SETTING, true);
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }

  Spills(Machine machine) {
    this.machine = machine;
  }

  /** May pause before a command, and returns the context in which to apply it. */
  ApplyContext before(ApplyContext context) {
    if (context.commandsInEntry() == 1 || !machine.settings().containsKey(SETTING)) {
      return context;
    }
    World world = machine.state().world();
    RandomGenerator random = machine.state().random();
    SlicedTask task = SlicedTask.current();
    hasSpilled &= context.placeInEntry() > 0;
    if (hasSpilled && task != null && context.placeInEntry() == context.commandsInEntry() - 1) {
      world.count(PAUSED);
      task.pause(self -> world.after(random.nextLong(LONGEST_PAUSE.toNanos()), self::goOnLater));
    }
    if (random.nextBoolean()) {
      return context;
    }
    hasSpilled = true;
    InvocationHandler withoutRoom =
        (proxy, method, arguments) -> {
          Object result = method.invoke(context, arguments);
          return method.getName().equals("holds") ? false : result;
        };
    return (ApplyContext)
        Proxy.newProxyInstance(
            BatchContext.class.getClassLoader(), new Class<?>[] {BatchContext.class}, withoutRoom);
  }
}
