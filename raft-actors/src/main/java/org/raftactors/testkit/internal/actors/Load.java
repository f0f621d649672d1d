package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadBack;
import org.raftactors.testkit.Operation;

/**
 * The operations of all clients of a run.
 *
 * @param operations in the order in which they were drawn
 * @param questions every query among them, once
 * @param largestCommand in bytes
 * @param unreadable problem with the first command that does not come back from its codec as it
 *     was, null if all do
 */
record Load<C, Q>(
    List<Operation<C, Q>> operations,
    Collection<Q> questions,
    int largestCommand,
    @Nullable String unreadable) {

  /** Recorded rows are compared directly, so a query may throw, or read the time of day. */
  Collection<Q> questionsToCompare(Plan<C, Q, ?, ?> plan) {
    return plan.records() ? List.of() : questions;
  }

  static <C, Q> Load<C, Q> draw(Plan<C, Q, ?, ?> plan, RandomGenerator random) {
    List<Operation<C, Q>> operations = new ArrayList<>();
    Map<Bytes, Q> questions = new LinkedHashMap<>();
    int largest = 0;
    String unreadable = null;
    for (int i = 0; i < plan.operations(); i++) {
      Operation<C, Q> operation = plan.load().next(random, i);
      operations.add(operation);
      if (operation instanceof Operation.Command<C, Q> command) {
        try {
          byte[] bytes = ReadBack.encodeExactly(plan.codecs().command(), command.command());
          largest = Math.max(largest, bytes.length);
        } catch (IllegalArgumentException e) {
          if (unreadable == null && i < plan.first().operations()) {
            unreadable = "operation " + i + ": " + e.getMessage();
          }
        }
      } else if (operation instanceof Operation.Query<C, Q> query) {
        byte[] bytes = plan.codecs().query().encode(query.query());
        questions.putIfAbsent(new Bytes(bytes), query.query());
      }
    }
    return new Load<>(operations, questions.values(), largest, unreadable);
  }
}
