package org.raftactors.examples.journal;

/**
 * All events of an account in two numbers. It is the account's state and its snapshot.
 *
 * @param events the number of events
 * @param hash a hash of the events' tokens in their order
 */
public record History(long events, long hash) implements Account.Wire {

  /** The history of an account without events. */
  public static final History EMPTY = new History(0, 0);

  /**
   * Adds events with consecutive tokens.
   *
   * @param token the token of the first event
   * @param count the number of events
   * @return the longer history
   */
  public History with(long token, int count) {
    long mixed = hash;
    for (int i = 0; i < count; i++) {
      mixed = Long.rotateLeft(mixed ^ (token + i), 29) * 0x9E3779B97F4A7C15L + 1;
    }
    return new History(events + count, mixed);
  }
}
