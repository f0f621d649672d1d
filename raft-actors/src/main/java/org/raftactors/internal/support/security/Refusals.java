package org.raftactors.internal.support.security;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.raftactors.internal.support.security.SecurityStatus.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts, remembers and logs refusals. Strangers cause them, so memory and log lines are bounded.
 * Thread-safe.
 *
 * <p>A repeated refusal is logged the first, the 100th and the 10,000th time. Remoting, replication
 * links and HTTP each log at most ten lines an hour for one reason. The counts are complete.
 */
final class Refusals {

  private record Source(String channel, RefusalReason reason) {}

  private record Kind(Source source, String detail) {}

  private record Lines(Instant since, int count) {}

  private static final Logger logger = LoggerFactory.getLogger(NodeSecurity.class);

  private static final int KINDS = 32;
  private static final int LINES_AN_HOUR = 10;
  private static final int LONGEST_DETAIL = 600;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Pattern CONTROL = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

  private final InstantSource clock;
  private final Map<Kind, Refusal> oldestFirst = new LinkedHashMap<>();
  private final Map<Source, Lines> lines = new HashMap<>();
  private final Map<RefusalReason, Long> counts = new EnumMap<>(RefusalReason.class);

  Refusals(InstantSource clock) {
    this.clock = clock;
  }

  /** Logs the 1st, the 100th, the 10,000th of a kind, and so on; anew after an hour without any. */
  synchronized void add(String channel, RefusalReason reason, String peer, String detail) {
    Instant now = clock.instant();
    Kind kind = new Kind(new Source(channel, reason), printable(detail));
    Refusal last = oldestFirst.remove(kind);
    long count = last == null || last.lastAt().plus(HOUR).isBefore(now) ? 1 : last.count() + 1;
    Refusal refusal =
        new Refusal(now, channel, reason.word(), printable(peer), kind.detail(), count);
    oldestFirst.put(kind, refusal);
    if (oldestFirst.size() > KINDS) {
      oldestFirst.remove(oldestFirst.keySet().iterator().next());
    }
    counts.merge(reason, 1L, Long::sum);
    if (isPowerOfHundred(count) && takeLine(kind.source(), now)) {
      logger.warn(
          "{}{} refused ({}{}): {}",
          channel,
          peer.isEmpty() ? "" : " with " + refusal.peer(),
          refusal.reason(),
          count == 1 ? "" : ", " + count + " times",
          refusal.detail());
    }
  }

  private static boolean isPowerOfHundred(long count) {
    return count == 1 || (count % 100 == 0 && isPowerOfHundred(count / 100));
  }

  private boolean takeLine(Source source, Instant now) {
    Lines used = lines.get(source);
    if (used == null || used.since().plus(HOUR).isBefore(now)) {
      used = new Lines(now, 0);
    }
    if (used.count() == LINES_AN_HOUR) {
      return false;
    }
    lines.put(source, new Lines(used.since(), used.count() + 1));
    return true;
  }

  private static String printable(String text) {
    return CONTROL
        .matcher(text.substring(0, Math.min(text.length(), LONGEST_DETAIL)))
        .replaceAll("?");
  }

  synchronized List<Refusal> newestFirst() {
    List<Refusal> all = new ArrayList<>(oldestFirst.values());
    Collections.reverse(all);
    return List.copyOf(all);
  }

  synchronized Map<String, Long> counts() {
    Map<String, Long> all = new LinkedHashMap<>();
    for (RefusalReason reason : RefusalReason.values()) {
      all.put(reason.word(), counts.getOrDefault(reason, 0L));
    }
    return Collections.unmodifiableMap(all);
  }
}
