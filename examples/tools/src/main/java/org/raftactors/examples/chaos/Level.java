package org.raftactors.examples.chaos;

import org.raftactors.Token;

/**
 * The freshness that a request asks for. Writes are linearizable.
 *
 * @param kind the read level
 * @param parameters of the URL of a read
 * @param lowestRank that of its token, 0 without one
 */
record Level(Kind kind, String parameters, long lowestRank) {

  enum Kind {
    LINEARIZABLE,
    LEASE,
    AT_LEAST,
    STALE
  }

  static final Level LINEARIZABLE = new Level(Kind.LINEARIZABLE, "", 0);
  static final Level LEASE = new Level(Kind.LEASE, "?level=lease", 0);
  static final Level STALE =
      new Level(Kind.STALE, "?level=stale&maxLagMs=" + Requests.MAX_LAG_MILLIS, 0);

  static Level atLeast(Token token) {
    return new Level(
        Kind.AT_LEAST, "?level=at-least&token=" + token.asText(), Placed.Place.of(token, 0).rank());
  }

  boolean isLinearizable() {
    return kind == Kind.LINEARIZABLE || kind == Kind.LEASE;
  }
}
