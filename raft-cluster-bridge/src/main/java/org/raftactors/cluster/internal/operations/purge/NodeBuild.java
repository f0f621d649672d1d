package org.raftactors.cluster.internal.operations.purge;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.internal.runtime.state.NodeApplications;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.Recordings;
import org.raftactors.internal.core.log.LogPosition;

/**
 * Tells which applications of a node are known to record.
 *
 * @param run differs after each restart, which may bring another build
 * @param recording has the main application under an empty name
 */
public record NodeBuild(
    String node, String run, boolean hasArchive, Map<String, Boolean> recording) {

  /** A wrapper hides what its factory makes, so then all replicas must run and record. */
  public static NodeBuild of(
      ActorSystem<?> system, NodePurge.Node node, NodeApplications all, String run) {
    Map<String, Boolean> recording = new TreeMap<>();
    for (var each : node.state().map().partitions().all()) {
      var spec = each.specOn(node.id(), node.state().clusterId(), LogPosition.ZERO);
      if (spec.isPresent()) {
        var replica = Recordings.get(system).replicas().get(spec.get().persistenceId());
        boolean records = replica != null && replica.records();
        recording.merge(each.application().orElse(""), records, Boolean::logicalAnd);
      }
    }
    for (String name : Stream.concat(Stream.of(""), all.counts().keySet().stream()).toList()) {
      var factory = all.get(Optional.of(name).filter(it -> !it.isEmpty())).factory();
      boolean records = factory instanceof Recorder.Factory known && known.records();
      recording.merge(name, records, Boolean::logicalOr);
    }

    return new NodeBuild(
        node.id().value(), run, ArchiveWatch.get(system).facts().isPresent(), recording);
  }
}
