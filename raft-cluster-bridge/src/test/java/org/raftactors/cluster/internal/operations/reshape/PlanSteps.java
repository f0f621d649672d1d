package org.raftactors.cluster.internal.operations.reshape;

import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;

/** Finds the step that a controller would take, from the answers of real nodes. */
public final class PlanSteps {

  private PlanSteps() {}

  public static PlanStep next(
      Map<NodeId, ActorSystem<?>> nodes, String clusterId, ClusterMap map, Plan plan) {
    PlanAttempt attempt = new PlanAttempt(0, LONG);
    nodes.forEach(
        (node, system) -> {
          ActorRef<PlanAgent.Event> agent =
              ActorRefResolver.get(system)
                  .resolveActorRef(system.address() + "/system/" + PlanAgent.NAME);
          attempt.heard(
              node,
              done(
                  AskPattern.<PlanAgent.Event, PlanMessage.Progress>ask(
                      agent,
                      replyTo ->
                          new PlanMessage.Inquiry(clusterId, plan.id(), plan.partitions(), replyTo),
                      LONG,
                      system.scheduler())));
        });
    return attempt.next(map, plan, LONG, 0);
  }
}
