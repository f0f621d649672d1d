package org.raftactors.cluster.internal.client.projection;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The names of the projections that an actor system runs. Two projections with one name would share
 * an offset, and each would miss the commands that the other has handled. Thread-safe.
 */
public final class ProjectionNames implements Extension {
  private static final ExtensionId<ProjectionNames> ID =
      new ExtensionId<>() {
        @Override
        public ProjectionNames createExtension(ActorSystem<?> system) {
          return new ProjectionNames();
        }
      };

  private record Use(String name, ClientLogs logs, BooleanSupplier isOver) {}

  private final List<Use> uses = new ArrayList<>();

  private ProjectionNames() {}

  public static ProjectionNames get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Takes a name until a condition is true.
   *
   * @param logs stand for the projection, because each has its own instance
   * @throws IllegalArgumentException if another projection of the same cluster has the name
   */
  public synchronized void take(String name, ClientLogs logs, BooleanSupplier isOver) {
    uses.removeIf(use -> use.isOver().getAsBoolean());
    for (Use use : uses) {
      if (use.name().equals(name)
          && !use.logs().equals(logs)
          && use.logs().group().equals(logs.group())) {
        throw new IllegalArgumentException(
            ("name = \"%s\": another projection with this name runs in this process, and each"
                    + " would miss the commands that the other has handled. Give each projection"
                    + " its own name, or stop the other one first")
                .formatted(name));
      }
    }
    uses.add(new Use(name, logs, isOver));
  }
}
