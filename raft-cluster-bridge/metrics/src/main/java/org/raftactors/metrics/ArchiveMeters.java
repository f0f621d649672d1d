package org.raftactors.metrics;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;

/** The state of the log archive, as a node sees it. All values are 0 without an archive. */
final class ArchiveMeters {

  private ArchiveMeters() {}

  static void register(Meters meters, ActorSystem<?> system) {
    ArchiveWatch watch = ArchiveWatch.get(system);
    meters.gauge(
        "raft.archive.point.age.seconds",
        "Age of the newest restore point, or the time since the node's start until it hears of one",
        () -> watch.facts().map(NodeFacts.Archive::ageMillis).orElse(0L) / 1000.0);
    meters.flag(
        "raft.archive.behind",
        "1 if there was no restore point for five minutes, the newest point cannot be restored, a"
            + " base is a day overdue, or audits or prunings keep failing",
        () -> watch.facts().filter(facts -> !facts.behind().isEmpty()).isPresent());
    meters.flag(
        "raft.archive.gap",
        "1 if the log archive has lost entries or objects within the last day",
        () -> watch.facts().filter(facts -> !facts.gap().isEmpty()).isPresent());
    meters.flag(
        "raft.archive.unreadable",
        "1 if the node cannot read the log archive, or has no settings for it",
        () -> watch.facts().filter(facts -> !facts.unreadable().isEmpty()).isPresent());
  }
}
