package org.raftactors.examples.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.examples.process.NodeProcess;

/**
 * Finds failures of replicas in the nodes' logs. A replica that meets an impossible state stops for
 * good, but its process goes on, and the next restart of the node brings the replica back. Only the
 * log still shows the failure.
 */
final class NodeLogs {

  private static final String FAILED = "has FAILED and stays stopped";

  /** Message of a replica that has lost some of its data, or cannot read it. */
  private static final String DAMAGED = "the journal is damaged";

  /**
   * Messages of a node that ends since it cannot open its store, or read its record or notes there.
   */
  private static final List<String> REFUSALS =
      List.of("The RocksDB store at", "the record of node", "the notes of node");

  private static final String MAP_NOT_REPLAYED =
      "the node has not replayed the cluster's map from p0 since its start";

  private static final String LEFT = " has left cluster ";

  private static final String CRASHED = "crashed and will be started again";

  /** Of a node that stood still, or that was being stopped, in the middle of a write. */
  private static final List<String> EXPECTED_CAUSES =
      List.of("StorageStalled", "JournalFailureException", "RocksDbStoreException");

  private NodeLogs() {}

  /**
   * Tells whether damaged journals explain all problems of a node's health. A node whose replica of
   * the system partition has failed in this way cannot replay the cluster map either.
   */
  static boolean areDamage(List<String> problems) {
    String failed = " is FAILED: " + DAMAGED;
    boolean lacksSystem = problems.stream().anyMatch(each -> each.startsWith("p0" + failed));
    return problems.stream()
        .allMatch(each -> each.contains(failed) || (lacksSystem && each.equals(MAP_NOT_REPLAYED)));
  }

  /** Reports failed replicas and exhausted heaps of nodes whose files no fault has damaged. */
  static void judgeUndamaged(List<ChaosNode> nodes, Findings findings) throws IOException {
    for (ChaosNode node : nodes) {
      for (NodeProcess process : node.processes()) {
        List<String> lines = lines(process);
        findings.violations(alarms(process.id(), lines, Integer.MAX_VALUE));
        findings.violations(
            process.id() + " ran out of memory",
            lines.stream().filter(line -> line.contains("OutOfMemoryError")).toList());
      }
    }
  }

  static List<String> lines(NodeProcess node) throws IOException {
    return node.output().lines().toList();
  }

  /** Message of a node that ended because of its store; empty if it ended for another reason. */
  static Optional<String> refusal(List<String> lines) {
    return lastWord(lines).filter(why -> REFUSALS.stream().anyMatch(why::contains));
  }

  /** True if the node ended because the cluster has let it go. */
  static boolean hasLeft(List<String> lines) {
    return lastWord(lines).filter(why -> why.contains(LEFT)).isPresent();
  }

  private static Optional<String> lastWord(List<String> lines) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      if (lines.get(i).startsWith("kv-node: ")) {
        return Optional.of(lines.get(i));
      }
    }
    return Optional.empty();
  }

  /**
   * The replicas that ended as no fault of this program should make them.
   *
   * @param node its name
   * @param lines all that it has written
   * @param sound number of lines that it had written before its files were damaged
   */
  static List<String> alarms(String node, List<String> lines, int sound) {
    return alarms(node, lines, sound, false);
  }

  /** The same. A replica is meant to restart when a fault makes its state store fail. */
  static List<String> alarms(String node, List<String> lines, int sound, boolean stateIsStruck) {
    List<String> alarms = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String cause = i + 1 < lines.size() ? lines.get(i + 1) : "";
      boolean crashed =
          line.contains(CRASHED)
              && EXPECTED_CAUSES.stream().noneMatch(cause::contains)
              && !(stateIsStruck && cause.contains("StorageFailure"));
      boolean failed = line.contains(FAILED) && (i < sound || !line.contains(DAMAGED));
      if (failed || crashed) {
        alarms.add("the log of " + node + " has: " + line + " / " + cause);
      }
    }
    return alarms;
  }
}
