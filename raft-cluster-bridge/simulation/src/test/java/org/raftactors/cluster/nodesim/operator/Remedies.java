package org.raftactors.cluster.nodesim.operator;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Sends the commands that a remedy quotes, as {@code kv-admin} does. */
public final class Remedies {

  private Remedies() {}

  /** A fault that destroys a write is harmless only among three or more copies. */
  public static boolean isSafe(Site site, Way command) {
    return !command.name().equals("replication-factor")
        || !site.hasRiskedCopies()
        || Integer.parseInt(command.arguments().get(1)) >= 3;
  }

  /** Sends a command to a running node. The placeholder {@code ID} stands for the partition. */
  public static CompletableFuture<?> send(Site site, Machine at, Way command, Advice advice) {
    List<String> words = command.arguments();
    String last = words.get(words.size() - 1);
    return switch (command.name()) {
      case "cancel" ->
          Calls.send(at, "cancel " + last, to -> to.partitions().cancel(Long.parseLong(last)));
      case "stay" -> Calls.send(at, "stay " + last, to -> to.stay(new NodeId(last)));
      case "undrain" -> Calls.send(at, "undrain " + last, to -> to.undrain(new NodeId(last)));
      case "replication-factor" -> replicate(site, at, words, advice);
      case "transfer" -> transfer(at, partition(last), option(words, "--to"));
      case "move" -> move(at, partition(last), option(words, "--from"), option(words, "--to"));
      default -> throw new IllegalArgumentException("the operator cannot follow " + advice);
    };
  }

  private static CompletableFuture<?> replicate(
      Site site, Machine at, List<String> words, Advice advice) {
    int factor = Integer.parseInt(words.get(1));
    site.allowVoters(factor);
    if (!words.contains("--partition")) {
      return Calls.send(at, "replicateAll " + factor + " times", to -> to.replicate(factor));
    }
    PartitionId partition = advice.partitions().get(0);
    return Calls.send(
        at,
        "replicate " + partition + " " + factor + " times",
        to -> to.partitions().replicate(partition, factor));
  }

  private static CompletableFuture<?> transfer(Machine at, PartitionId partition, NodeId to) {
    return Calls.sendToNode(
        at, "transfer " + partition + " to " + to, node -> node.leaders().transfer(partition, to));
  }

  private static CompletableFuture<?> move(
      Machine at, PartitionId partition, NodeId from, NodeId to) {
    return Calls.send(
        at,
        "move " + partition + " from " + from + " to " + to,
        cluster -> cluster.partitions().move(partition, from, to));
  }

  private static PartitionId partition(String word) {
    return new PartitionId(Long.parseLong(word));
  }

  private static NodeId option(List<String> words, String name) {
    return new NodeId(words.get(words.indexOf(name) + 1));
  }
}
