package org.raftactors.cluster.nodesim.money;

/**
 * A command for an account. Its text begins with its key, like that of any other command.
 *
 * @param id is used by only one caller's command, and by the message that this command sends
 * @param other the account to pay, the id to permit or retry, or the name of a reminder; else a
 *     dash
 */
public record Order(String account, Kind kind, String id, long cents, String other) {

  /**
   * Ends the id of a payment whose credit the target refuses until that id is permitted, or of a
   * deposit that is refused.
   */
  public static final String REFUSED = "?";

  /** What an order does. */
  public enum Kind {
    /** Adds money, and opens the account. */
    DEPOSIT,
    /** Takes money if there is enough, and sends a credit. */
    PAY,
    /** Lets the account accept a credit that it would refuse. */
    PERMIT,
    /** Moves no money, and has the request id of an earlier order. */
    RETRY,
    /** Schedules a reminder. It moves no money, and {@code cents} is the delay in milliseconds. */
    SCHEDULE,
    /** Cancels a reminder. */
    CANCEL,
    /** Deletes all rows of a short-lived account. Its money stays in its bookings. */
    CLOSE,
    /** A scheduled command, which moves no money. */
    REMINDER,
    /** A message that adds money, or sends a refund if the account is not open. */
    CREDIT,
    /** A message that adds money. */
    REFUND
  }

  public static Order parse(String command) {
    String[] words = command.split(" ", -1);
    return new Order(
        words[0], Kind.valueOf(words[1]), words[2], Long.parseLong(words[3]), words[4]);
  }

  /** Returns the id of the order whose request id this order uses. */
  public String request() {
    return kind == Kind.RETRY ? other : id;
  }

  /** Returns the message that this payment sends. */
  public Order credit() {
    return new Order(other, Kind.CREDIT, id, cents, "-");
  }

  /** Returns the command that this order schedules. */
  public Order reminder() {
    return new Order(account, Kind.REMINDER, id, 0, other);
  }

  @Override
  public String toString() {
    return account + " " + kind + " " + id + " " + cents + " " + other;
  }
}
