package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Tells how far a plan is, and follows it to its end. */
final class PlanCommand {

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  /** Looks until the pause is at its longest, and between two explanations. */
  private static final int LOOKS = 10;

  private PlanCommand() {}

  @Command(name = "plan")
  static boolean plan(@Parameters(paramLabel = "PLAN") long plan, @Mixin Target.Watched target)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    Conversation.Reply first = cluster.get("/cluster/plans/" + plan);
    return cluster.show(
        target.watch ? follow(cluster, first) : first,
        body -> words(body, "plan " + plan + " is done"));
  }

  /** The open plan of an answer, or else the sentence for one that is done. */
  static List<String> words(JsonNode answer, String done) {
    return List.of(answer.has("plan") ? PartitionText.plan(answer.path("plan")) : done);
  }

  /**
   * Shows the stages of an open plan, and the reasons if it stands still. Returns the last answer.
   */
  static Conversation.Reply follow(Conversation cluster, Conversation.Reply first)
      throws InterruptedException {
    Conversation.Reply reply = first;
    Set<String> explained = new HashSet<>();
    for (int looks = 1; reply.status() == 202 && reply.isFinal(); looks++) {
      JsonNode plan = reply.body().path("plan");
      cluster.show(reply, body -> List.of(PartitionText.plan(plan)));
      reply =
          cluster.poll(
              "/cluster/plans/" + plan.path("id").asLong(),
              FIRST_PAUSE.multipliedBy(Math.min(looks, LOOKS)));
      if (!reply.isFinal()) {
        return new Conversation.Reply(
            reply.status(),
            reply.body(),
            "the end of plan %s is not known: %s".formatted(plan.path("id"), reply.problem()));
      } else if (looks % LOOKS == 0 && reply.body().path("plan").equals(plan)) {
        explain(cluster, plan.path("partition").asLong(), explained);
      }
    }
    return reply;
  }

  private static void explain(Conversation cluster, long partition, Set<String> explained)
      throws InterruptedException {
    for (JsonNode finding :
        cluster.get("/raft/partitions/" + partition + "/explain").body().path("findings")) {
      if (explained.add(finding.path("code").asText() + finding.path("node"))) {
        cluster.remark("  " + finding.path("text").asText());
        cluster.remark("  To do: " + finding.path("remedy").asText());
      }
    }
  }
}
