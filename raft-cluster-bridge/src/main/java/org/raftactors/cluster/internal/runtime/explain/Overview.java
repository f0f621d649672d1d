package org.raftactors.cluster.internal.runtime.explain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/** An explanation, with the figures of the nodes that have reported them. */
public record Overview(
    Explanation explanation, Map<NodeId, ServiceFacts> services, List<CallFacts> calls) {

  /** Explains one partition, or the cluster. */
  public static Overview of(Survey survey, Optional<PartitionId> only) {
    Map<NodeId, ServiceFacts> services = new HashMap<>();
    for (NodeId node : survey.answers().keySet()) {
      survey.facts(node).service().ifPresent(facts -> services.put(node, facts));
    }
    return new Overview(Diagnosis.of(survey, only), services, CallRules.factsOf(survey).toList());
  }
}
