package org.raftactors.examples.kv;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.http.WebCall;

/** The read level that the parameters of a request ask for. */
final class ReadLevels {

  private ReadLevels() {}

  /**
   * Reads {@code level}, {@code maxLagMs} and {@code token}. The first of each name counts.
   *
   * @param maxStaleness for a stale read that names no lag
   * @throws IllegalArgumentException saying what is wrong with them
   */
  static ReadLevel parse(WebCall call, Duration maxStaleness) {
    String name = call.query("level").orElse("linearizable");
    String maxLagMs = call.query("maxLagMs").orElse(null);
    String token = call.query("token").orElse(null);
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
