package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Violations and doubts gathered during a run, and the verdict that follows from them. Thread-safe.
 */
final class Findings {

  enum Verdict {
    PASSED,
    VIOLATED,
    INCONCLUSIVE
  }

  private static final int SHOWN = 5;

  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Queue<String> doubts = new ConcurrentLinkedQueue<>();

  /** Something that may never happen. */
  void violation(String text) {
    violations.add(text);
  }

  void violations(List<String> texts) {
    violations.addAll(texts);
  }

  /** Reports all cases of one kind as one violation, if there are any. */
  void violations(String what, List<String> texts) {
    if (!texts.isEmpty()) {
      String first = String.join("\n  ", texts.subList(0, Math.min(SHOWN, texts.size())));
      violation("%s, %d times:%n  %s".formatted(what, texts.size(), first));
    }
  }

  /** Something because of which nobody can say that all is well. */
  void doubt(String text) {
    doubts.add(text);
  }

  void doubts(List<String> texts) {
    doubts.addAll(texts);
  }

  /** The replicas of a partition must be equal. */
  void replicas(int partition, Set<JsonNode> digests) {
    if (digests.size() != 1) {
      violation("the replicas of partition " + partition + " differ after healing: " + digests);
    }
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  List<String> doubts() {
    return List.copyOf(doubts);
  }

  Verdict verdict() {
    if (!violations.isEmpty()) {
      return Verdict.VIOLATED;
    }
    return doubts.isEmpty() ? Verdict.PASSED : Verdict.INCONCLUSIVE;
  }
}
