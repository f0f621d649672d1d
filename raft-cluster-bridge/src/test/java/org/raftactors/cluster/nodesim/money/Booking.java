package org.raftactors.cluster.nodesim.money;

/**
 * What one command has done to an account.
 *
 * @param number the place among the bookings of the account, from 0
 * @param sender the account that has sent the command; empty for a caller's command
 * @param sent the message that the command has sent; empty if there is none
 * @param millis the time of the log
 * @param balance the cents in the account afterwards
 */
public record Booking(
    int number, String command, String sender, String sent, long millis, long balance) {

  public static Booking parse(String text) {
    String[] parts = text.split("\\|", -1);
    return new Booking(
        Integer.parseInt(parts[0]),
        parts[1],
        parts[2],
        parts[3],
        Long.parseLong(parts[4]),
        Long.parseLong(parts[5]));
  }

  public String account() {
    return Order.parse(command).account();
  }

  @Override
  public String toString() {
    return number + "|" + command + "|" + sender + "|" + sent + "|" + millis + "|" + balance;
  }
}
