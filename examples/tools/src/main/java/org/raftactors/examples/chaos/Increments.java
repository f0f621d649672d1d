package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.raftactors.Token;
import org.raftactors.examples.process.Reply;

/**
 * Increments one counter. Each request has an {@code Idempotency-Key}, and goes to one node after
 * the other until it is answered. Some are sent once more later on. Thread-safe.
 */
final class Increments {

  static final String KEY = "counter";

  /** Well within the time for which the service keeps an id. */
  private static final long REPEAT_WITHIN_MILLIS = 120_000;

  private static final int REPEAT_ONE_IN = 8;
  private static final int USUAL_PER_SECOND = 10;
  private static final int FEWEST_CLIENTS = 8;
  private static final int MOST_CLIENTS = 64;

  /**
   * A 200.
   *
   * @param id of the request
   * @param value of the counter
   * @param token the place of the increment
   * @param body the whole body
   */
  record Answer(int id, long value, Token token, String body) {

    /**
     * True before any split or merge. Later, a repeated request may name an entry without effect.
     */
    boolean namesItsEntry() {
      return token.generation() == 1;
    }

    boolean agreesWith(Answer other) {
      return (namesItsEntry() && other.namesItsEntry()) ? equals(other) : value == other.value;
    }
  }

  private record Sent(int id, long atMillis) {}

  private final Calls calls;
  private final Waiting waiting;
  private final Clock clock;
  private final Findings findings;
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger inDoubt = new AtomicInteger();
  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

  private final Set<Integer> lostResults = ConcurrentHashMap.newKeySet();

  Increments(Calls calls, Waiting waiting, Clock clock, Findings findings) {
    this.calls = calls;
    this.waiting = waiting;
    this.clock = clock;
    this.findings = findings;
  }

  /** Returns the number of clients that keep the pace even if an increment takes a second. */
  static int clients(ChaosOptions options) {
    return Math.max(
        FEWEST_CLIENTS, Math.min(MOST_CLIENTS, options.increments() / options.seconds()));
  }

  /** Runs one of the clients, which together spread the increments over the time of the load. */
  void run(ChaosOptions options, Random random) throws InterruptedException {
    List<Sent> recent = new ArrayList<>();
    boolean isCounted = options.increments() > 0;
    int total = isCounted ? options.increments() : USUAL_PER_SECOND * options.seconds();
    long millis = options.seconds() * 1_000L;
    while (isCounted || clock.nowMillis() < millis) {
      int id = taken.getAndIncrement();
      if (id >= total) {
        return;
      }
      waiting.pass(millis * id / total - clock.nowMillis());
      Sent request = new Sent(id, clock.nowMillis());
      sent.incrementAndGet();
      if (!waiting.until("an answer to increment " + id, () -> attempt(request, random))) {
        return;
      }
      if (random.nextInt(REPEAT_ONE_IN) == 0) {
        recent.add(request);
        recent.removeIf(old -> clock.nowMillis() - old.atMillis() > REPEAT_WITHIN_MILLIS);
        if (!recent.isEmpty()) {
          attempt(recent.get(random.nextInt(recent.size())), random);
        }
      }
    }
  }

  private boolean attempt(Sent request, Random random) {
    ChaosNode node = calls.anyNode(random);
    Reply reply = calls.increment(node, KEY, "increment-" + request.id());
    int status = reply.status();
    if (status == 200) {
      Token token = Token.parse(reply.header("Raft-Token"));
      answers.add(
          new Answer(
              request.id(), reply.json().path("value").asLong(), token, reply.body().strip()));
    } else if (status == 410) {
      lostResults.add(request.id());
      findings.violation(node + " has lost the result of increment " + request.id());
      return true;
    } else if (status == 504 || status == Reply.NO_ANSWER) {
      inDoubt.incrementAndGet();
    } else if (status != 503 && status != Reply.NOT_SENT && !Calls.isIncomplete(reply)) {
      findings.violation(node + " answered increment " + request.id() + " with " + reply);
    }
    return status == 200;
  }

  /** Number of ids that were used. */
  int sent() {
    return sent.get();
  }

  /** Number of attempts whose outcome was unknown. */
  int inDoubt() {
    return inDoubt.get();
  }

  List<Answer> answers() {
    return List.copyOf(answers);
  }

  /** Ids that got the final answer 410: the increment was applied, but its result is lost. */
  Set<Integer> lostResults() {
    return Set.copyOf(lostResults);
  }

  /** Number of ids of which no answer has said that they were applied. */
  int unknown() {
    Set<Integer> applied = new HashSet<>(lostResults);
    answers.forEach(answer -> applied.add(answer.id()));
    return sent() - applied.size();
  }
}
