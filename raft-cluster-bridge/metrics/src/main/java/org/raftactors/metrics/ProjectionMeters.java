package org.raftactors.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.monitoring.ProjectionDelays;

/** The delay of each projection that a process runs or hears of. Thread-safe. */
final class ProjectionMeters {
  private final ProjectionDelays reports;
  private final MeterFamily<Long> delays;

  ProjectionMeters(Meters meters, ActorSystem<?> system) {
    String help =
        "Time by which a projection of this process or of a client is behind. Take the"
            + " maximum of all nodes";
    this.reports = ProjectionDelays.get(system);
    this.delays =
        new MeterFamily<>(
            meters,
            (own, millis) -> own.time("raft.projection.delay", help, () -> millis.get() * 1e6));
  }

  synchronized void refresh() {
    Map<Tags, Long> present = new HashMap<>();
    reports.all().forEach(each -> present.put(Tags.of("projection", each.name()), each.millis()));
    delays.update(present);
  }

  synchronized void remove() {
    delays.remove();
  }
}
