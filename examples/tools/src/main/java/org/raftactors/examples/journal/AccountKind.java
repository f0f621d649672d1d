package org.raftactors.examples.journal;

/** How an account treats its old events. The first letter of its id names the kind. */
public enum AccountKind {
  /** Has thousands of events, so that one deletion of its retention takes several steps. */
  BUSY(1_500),

  /** Takes a snapshot and deletes events all the time. */
  REGULAR(10),

  /** Keeps its events until it is asked to delete them. */
  PLAIN(0);

  private final int retained;

  AccountKind(int retained) {
    this.retained = retained;
  }

  /**
   * Returns the events between two snapshots, which is also the least number of events that stay.
   *
   * @return 0 if the kind has no retention
   */
  public int retained() {
    return retained;
  }

  /**
   * Names an account of this kind.
   *
   * @param number the account's number
   * @return its entity id
   */
  public String id(int number) {
    return name().charAt(0) + Integer.toString(number);
  }

  static AccountKind of(String id) {
    return id.startsWith("B") ? BUSY : id.startsWith("R") ? REGULAR : PLAIN;
  }
}
