package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.ApplicationCreation;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.MappedApplication;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;

/**
 * Compares the named applications of the map with those that the nodes were started with.
 *
 * @param only the partition to explain; empty for everything
 */
record ApplicationRules(Survey survey, Optional<PartitionId> only, Findings findings) {

  void apply() {
    Map<String, MappedApplication> mapped = survey.map().partitions().applications();
    mapped.values().stream()
        .filter(each -> only.isEmpty() || ids(each).contains(only.get()))
        .forEach(this::compare);
    if (only.isEmpty() && survey.map().version() >= 0) {
      Map<String, Integer> wanted = new TreeMap<>();
      survey.nodes().forEach(node -> announced(node.id()).ifPresent(wanted::putAll));
      wanted.keySet().removeAll(mapped.keySet());
      wanted.forEach(this::notCreated);
    }
  }

  private Optional<Map<String, Integer>> announced(NodeId node) {
    return Optional.ofNullable(survey.applications().get(node));
  }

  private static List<PartitionId> ids(MappedApplication application) {
    return application.partitions().stream().map(MappedPartition::id).toList();
  }

  private void compare(MappedApplication application) {
    String name = application.name();
    String removal = "remove the partition name '" + ApplicationPart.PREFIX + name + "'";
    if (!application.isWhole()) {
      findings
          .warning(
              Code.APPLICATION_WAITS,
              "The named application '%s' has only %s of its %s partitions, and serves no requests"
                  .formatted(name, application.partitions().size(), application.count()))
          .report(
              "It was removed while its backup was taken. Start the nodes without it, and "
                  + removal
                  + ".");
    }
    for (MappedNode node : survey.nodes()) {
      int count =
          announced(node.id()).map(its -> its.getOrDefault(name, 0)).orElse(application.count());
      if (count == 0 && !name.equals(ApplicationPart.VIEWS)) {
        findings
            .warning(
                Code.APPLICATION_MISSING,
                "%s was started without the named application '%s', so it runs none of its replicas"
                    .formatted(node.id(), name))
            .at(node.id())
            .report(
                "Restart the node with the application in RaftNode.start. If the application is no"
                    + " longer needed, start all nodes without it, and "
                    + removal
                    + ".");
      } else if (count != 0 && count != application.count()) {
        findings
            .warning(
                Code.APPLICATION_DIFFERS,
                "%s was started with %s partitions for the named application '%s', which keeps the %s that it was created with"
                    .formatted(node.id(), count, name, application.count()))
            .at(node.id())
            .figure("asked", count)
            .figure("partitions", application.count())
            .report(
                "Correct the number in NamedApplication.of. It cannot change after the creation.");
      }
    }
  }

  private void notCreated(String name, int count) {
    Planner.Sight reached =
        new Planner.Sight() {
          @Override
          public boolean isPresent(NodeId node) {
            return survey.answer(node).wasReached();
          }

          @Override
          public boolean isLost(PartitionId partition, MappedReplica replica) {
            return false;
          }
        };
    String obstacle =
        new ApplicationCreation(survey.map(), reached, this::announced, name, count)
            .obstacle()
            .orElse("the system partition has yet to raise the format level and create it");
    findings
        .warning(
            Code.APPLICATION_WAITS,
            "The named application '%s' has not been created, because %s".formatted(name, obstacle))
        .report(
            "Start every node with this release, and with the application and the same number of"
                + " partitions. Replace a node that is gone for good.");
  }
}
