package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.raftactors.examples.chaos.Trial.Promise;
import org.raftactors.examples.chaos.Trial.Step;

/**
 * Carries out trials of sessions, batches, tickets and timers, each call at any node. Thread-safe.
 */
final class Trials {

  private static final int MOST_STEPS = 8;
  private static final int LATEST_DUE_MILLIS = 5_000;
  private static final int SHORT_LIFE_MILLIS = 200;
  private static final int LONG_LIFE_MILLIS = 300_000;

  private final Calls calls;
  private final Waiting waiting;
  private final Findings findings;
  private final AtomicLong keys = new AtomicLong();
  private final Queue<Trial> done = new ConcurrentLinkedQueue<>();

  /** False until a ticket is applied. All are committed until then: a short run may have few. */
  private volatile boolean variesTickets;

  Trials(Calls calls, Waiting waiting, Findings findings) {
    this.calls = calls;
    this.waiting = waiting;
    this.findings = findings;
  }

  void run(Trial.Kind kind, Random random) throws InterruptedException {
    String key = kind.name().toLowerCase(Locale.ROOT) + "-" + keys.incrementAndGet();
    List<Step> steps =
        switch (kind) {
          case SESSION -> session(key, random);
          case BATCH -> batch(key, random);
          case TICKET -> List.of(new Step(ticket(key, random), 0, 0));
          case TIMER -> timer(key, random);
        };
    done.add(new Trial(kind, key, steps));
  }

  List<Trial> done() {
    return List.copyOf(done);
  }

  private static ObjectNode additions(String key, int fromStep, int toStep) {
    ObjectNode arguments = Calls.arguments().put("key", key);
    ArrayNode amounts = arguments.putArray("by");
    IntStream.range(fromStep, toStep).forEach(step -> amounts.add(Trial.amount(step)));
    return arguments;
  }

  /** All steps are in flight together. */
  private List<Step> session(String key, Random random) {
    int count = 1 + random.nextInt(MOST_STEPS);
    JsonNode answer = calls.once(calls.anyNode(random), "session", additions(key, 0, count));
    return IntStream.range(0, count)
        .mapToObj(step -> answer.isArray() ? answer.path(step) : answer)
        .map(outcome -> new Step(Promise.of(outcome), outcome.path("result").asLong(), 0))
        .toList();
  }

  private List<Step> batch(String key, Random random) {
    int count = 1 + random.nextInt(MOST_STEPS);
    JsonNode outcome = calls.once(calls.anyNode(random), "batch", additions(key, 0, count));
    return IntStream.range(0, count)
        .mapToObj(
            step -> new Step(Promise.of(outcome), outcome.path("result").path(step).asLong(), 0))
        .toList();
  }

  /** A ticket is abandoned, or committed at about its expiry, or decided twice. */
  private Promise ticket(String key, Random random) throws InterruptedException {
    boolean varies = variesTickets;
    boolean expires = varies && random.nextInt(3) == 0;
    JsonNode prepared =
        calls.once(
            calls.anyNode(random),
            "prepare",
            additions(key, 0, 1).put("millis", expires ? SHORT_LIFE_MILLIS : LONG_LIFE_MILLIS));
    if (!prepared.has("result") || (varies && random.nextInt(10) == 0)) {
      return Promise.NEVER;
    }
    ObjectNode ticket = Calls.arguments().put("ticket", prepared.get("result").asText());
    waiting.pass(random.nextInt(2 * SHORT_LIFE_MILLIS));
    boolean commits = !varies || expires || random.nextBoolean();
    String first = decide(ticket, commits, random);
    if (first.equals("Applied")) {
      variesTickets = true;
    }
    if (!expires && !first.isEmpty()) {
      String second = decide(ticket, random.nextBoolean(), random);
      OnceJudge.decisions(key, commits, List.of(first, second), findings);
    }
    return switch (first) {
      case "Applied" -> Promise.ONCE;
      case "RolledBack", "Expired" -> Promise.NEVER;
      default -> Promise.OPEN;
    };
  }

  /** Returns the kind of outcome, empty without one. */
  private String decide(ObjectNode ticket, boolean commits, Random random)
      throws InterruptedException {
    return calls
        .result(random, commits ? "commit" : "roll-back", ticket)
        .map(JsonNode::asText)
        .orElse("");
  }

  /** A timer is left alone, or cancelled, or set anew at about the time when it is due. */
  private List<Step> timer(String key, Random random) throws InterruptedException {
    int dice = random.nextInt(4);
    boolean alone = dice < 2;
    Step first = set(key, 0, alone ? LATEST_DUE_MILLIS : SHORT_LIFE_MILLIS, random);
    if (alone || first.promise() != Promise.ONCE) {
      return List.of(first);
    }
    waiting.pass(random.nextInt(SHORT_LIFE_MILLIS));
    if (dice == 2) {
      return List.of(
          new Step(Promise.OPEN, 0, first.dueMillis()), set(key, 1, LATEST_DUE_MILLIS, random));
    }
    JsonNode cancelled =
        calls.once(calls.anyNode(random), "cancel-timer", Calls.arguments().put("key", key));
    Promise promise =
        switch (Promise.of(cancelled)) {
          case ONCE -> cancelled.get("result").asBoolean() ? Promise.NEVER : Promise.ONCE;
          case NEVER -> Promise.ONCE;
          case UNKNOWN, OPEN -> Promise.of(cancelled);
        };
    return List.of(new Step(promise, 0, first.dueMillis()));
  }

  private Step set(String key, int step, int withinMillis, Random random) {
    long due = System.currentTimeMillis() + random.nextInt(withinMillis);
    ObjectNode arguments = additions(key, step, step + 1).put("millis", due);
    return new Step(Promise.of(calls.once(calls.anyNode(random), "set-timer", arguments)), 0, due);
  }
}
