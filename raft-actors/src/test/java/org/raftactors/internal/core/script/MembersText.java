package org.raftactors.internal.core.script;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

/**
 * Configurations as text without blanks: {@code r1+r2+r3} are voters, {@code |r4} behind them
 * learners, and {@code <r1+r2} at the end the outgoing voters of a joint one. A generation above
 * the first follows as {@code #2}, or {@code #2-sealed}.
 */
final class MembersText {

  private MembersText() {}

  static String format(Configuration configuration) {
    return format(configuration.voters())
        + (configuration.learners().isEmpty() ? "" : "|" + format(configuration.learners()))
        + (configuration.isJoint() ? "<" + format(configuration.outgoing()) : "")
        + (configuration.fence().generation() > 1 ? "#" + configuration.fence().generation() : "")
        + (configuration.fence().sealed() ? "-sealed" : "");
  }

  private static String format(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::toString).collect(Collectors.joining("+"));
  }

  static Configuration parse(String text) {
    List<ReplicaId> outgoing = replicasBehind('<', text);
    String now = text.indexOf('<') < 0 ? text : text.substring(0, text.indexOf('<'));
    List<ReplicaId> learners = replicasBehind('|', now);
    List<ReplicaId> voters =
        replicas(now.indexOf('|') < 0 ? now : now.substring(0, now.indexOf('|')));
    Configuration last = new Configuration(voters, learners);
    long highest = outgoing.stream().mapToLong(ReplicaId::value).max().orElse(0);
    return new Configuration(
        voters, learners, outgoing, Math.max(last.lastReplica(), highest), Fence.INITIAL);
  }

  private static List<ReplicaId> replicasBehind(char mark, String text) {
    int at = text.indexOf(mark);
    return at < 0 ? List.of() : replicas(text.substring(at + 1));
  }

  private static List<ReplicaId> replicas(String text) {
    return Arrays.stream(text.split("\\+", -1))
        .map(name -> new ReplicaId(Long.parseLong(name.substring(1))))
        .toList();
  }
}
