package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.raftactors.Token;

/**
 * Follows one partition through one node. It keeps its token outside the node, as a projection
 * does, and resumes with it every second and after each kill. One thread reads; any may look.
 */
final class StreamReader {

  private static final int RUN_MILLIS = 1_000;

  /** While a node is down, a stream needs a little over 15 s to report a compacted log. */
  private static final int LONGEST_RUN_MILLIS = 25_000;

  private final Calls calls;
  private final ChaosNode node;
  private final int partition;
  private final Queue<StreamRun> runs = new ConcurrentLinkedQueue<>();
  private final AtomicInteger gaps = new AtomicInteger();
  private final ObjectNode arguments = Calls.arguments();
  private volatile long index;

  /** Index of the last element or gap. The next run begins there, so no part goes unjudged. */
  private long judged;

  private int runMillis = RUN_MILLIS;

  StreamReader(Calls calls, ChaosNode node, int partition) {
    this.calls = calls;
    this.node = node;
    this.partition = partition;
    arguments.put("partition", partition).put("key", Floods.UNSTREAMED);
  }

  /** Runs a stream for a while; false if the node does not answer, or has nothing. */
  boolean read() {
    JsonNode answer = calls.once(node, "stream", arguments.put("millis", runMillis));
    if (!answer.isArray()) {
      return false;
    }
    // A stream may need longer to find a replica that serves it.
    runMillis =
        answer.isEmpty() ? Math.min(runMillis + RUN_MILLIS, LONGEST_RUN_MILLIS) : RUN_MILLIS;
    List<StreamRun.Element> elements = new ArrayList<>();
    long reached = index;
    long after = judged;
    for (JsonNode json : answer) {
      Token token = Token.parse(json.get("token").asText());
      if (json.has("compacted")) {
        gaps.incrementAndGet();
        judged = token.index();
      } else if (json.has("key")) {
        judged = token.index();
        List<Long> amounts = new ArrayList<>();
        json.get("by").forEach(by -> amounts.add(by.asLong()));
        elements.add(
            new StreamRun.Element(
                token,
                json.get("millis").asLong(),
                json.get("key").asText().intern(),
                List.copyOf(amounts)));
      }
      arguments.put("after", token.asText());
      reached = token.index();
    }
    if (!elements.isEmpty()) {
      runs.add(new StreamRun(node.toString(), partition, after, elements));
    }
    index = reached;
    return !answer.isEmpty();
  }

  /** True if its node runs, and it has not yet reached the last command of its partition. */
  boolean isBehind(Map<Integer, Long> lastIndexes) {
    return node.isExpected() && index < lastIndexes.getOrDefault(partition, 0L);
  }

  List<StreamRun> runs() {
    return List.copyOf(runs);
  }

  /** Number of times that it was told of a compacted log. */
  int gaps() {
    return gaps.get();
  }

  @Override
  public String toString() {
    return "partition " + partition + " on " + node + " at index " + index;
  }
}
