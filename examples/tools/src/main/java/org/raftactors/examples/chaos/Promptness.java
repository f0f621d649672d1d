package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counts the requests that succeed within a second of the time when they were due. Thread-safe. */
final class Promptness {

  private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long killEnded = Long.MIN_VALUE;
  private long requests;
  private long prompt;
  private long outside;
  private long promptOutside;

  synchronized void killBegins() {
    killEnded = Long.MAX_VALUE;
  }

  synchronized void killEnds(long now) {
    killEnded = now;
  }

  /** Counts a request that ends now. It is outside a kill if no part of it overlaps with one. */
  synchronized void count(long due, long now, boolean succeeded) {
    int hit = succeeded && now - due <= PROMPT_NANOS ? 1 : 0;
    requests++;
    prompt += hit;
    if (due > killEnded) {
      outside++;
      promptOutside += hit;
    }
  }

  synchronized Map<String, Long> totals() {
    return Map.of(
        "requests", requests,
        "prompt", prompt,
        "requests/outside-kills", outside,
        "prompt/outside-kills", promptOutside);
  }

  synchronized void report(ObjectNode line) {
    line.put("requests", requests)
        .put("promptPercent", percent(prompt, requests))
        .put("requestsOutsideKills", outside)
        .put("promptPercentOutsideKills", percent(promptOutside, outside));
  }

  private static double percent(long part, long all) {
    return Math.floor(part * 10_000.0 / Math.max(1, all)) / 100;
  }
}
