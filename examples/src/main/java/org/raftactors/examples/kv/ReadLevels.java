package org.raftactors.examples.kv;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.Token;

/** The read level that the parameters of a request ask for. */
final class ReadLevels {

  private ReadLevels() {}

  /**
   * Reads {@code level}, {@code maxLagMs} and {@code token}. The first of each name counts.
   *
   * @param maxStaleness for a stale read that names no lag
   * @throws IllegalArgumentException saying what is wrong with them
   */
  static ReadLevel parse(List<Map.Entry<String, String>> parameters, Duration maxStaleness) {
    Map<String, String> first = new HashMap<>();
    parameters.forEach(parameter -> first.putIfAbsent(parameter.getKey(), parameter.getValue()));
    String name = first.getOrDefault("level", "linearizable");
    String maxLagMs = first.get("maxLagMs");
    String token = first.get("token");
    ReadLevel level =
        switch (name) {
          case "linearizable" -> ReadLevel.LINEARIZABLE;
          case "lease" -> ReadLevel.LEASE;
          case "at-least" -> ReadLevel.atLeast(token(token));
          case "stale" -> ReadLevel.stale(maxLagMs == null ? maxStaleness : millis(maxLagMs));
          default ->
              throw new IllegalArgumentException(
                  "parameter level is '"
                      + name
                      + "', but must be linearizable, lease, at-least or stale");
        };
    if (maxLagMs != null && !name.equals("stale")) {
      throw new IllegalArgumentException("parameter maxLagMs is for level=stale");
    }
    // The other levels include every token.
    if (token != null && name.equals("stale")) {
      throw new IllegalArgumentException("parameter token is for level=at-least");
    }
    return level;
  }

  private static Token token(@Nullable String text) {
    if (text == null) {
      throw new IllegalArgumentException(
          "level=at-least needs the parameter token: the Raft-Token of an earlier answer");
    }
    return Token.parse(text.strip());
  }

  private static Duration millis(String text) {
    if (!text.matches("[0-9]{1,12}")) {
      throw new IllegalArgumentException(
          "parameter maxLagMs is '" + text + "', but must be a number of milliseconds");
    }
    return Duration.ofMillis(Long.parseLong(text));
  }
}
