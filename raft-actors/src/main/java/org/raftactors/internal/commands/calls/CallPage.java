package org.raftactors.internal.commands.calls;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * Answers {@link Packet.Kind#CALLS} with some calls of a partition, in the order of their places. A
 * place begins with the position of the key, and is the same on all replicas and after a split. The
 * first letter of the answer has {@code next} as its body, and each further letter is a call.
 *
 * @param next a lower bound of the places that remain, or nothing at the end. A page may be empty
 *     although calls remain
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record CallPage(byte[] next, List<Item> calls) {

  /**
   * A pending call without its request.
   *
   * @param deadlineMillis in log time, or {@link StoredCall#NO_DEADLINE}
   * @param command the encoded command of the deadline, if there is one
   */
  public record Item(
      String key, String id, String kind, long madeAtMillis, long deadlineMillis, byte[] command) {

    public boolean hasDeadline() {
      return deadlineMillis != StoredCall.NO_DEADLINE;
    }

    /** Returns the outcome that cancels the call. */
    public Letter cancellation() {
      return CallOutcome.letter(key, id, hasDeadline() ? command : null);
    }
  }

  /**
   * Asks for the calls from a place up to a position, which is included.
   *
   * @param kind empty for all kinds
   * @param madeUntilMillis leaves out the calls that were made after this log time
   * @param weight bounds the cancellations of a page that has more than one call
   */
  public record Query(
      String kind, long madeUntilMillis, byte[] from, long last, long limit, long weight) {

    public Letter asLetter() {
      return new Letter("", kind, madeUntilMillis, last, limit, weight, from);
    }

    public static Query of(Letter it) {
      return new Query(it.to(), it.number(), it.body(), it.sentAt(), it.previous(), it.hash());
    }
  }

  public List<Letter> asLetters() {
    List<Letter> letters = new ArrayList<>(List.of(new Letter("", "", 0, 0, 0, 0, next)));
    for (Item it : calls) {
      String name = it.id + " " + it.kind;
      letters.add(new Letter(it.key, name, it.deadlineMillis, it.madeAtMillis, 0, 0, it.command));
    }
    return letters;
  }

  /** Reads an answer. That of a state machine without rows has no letter. */
  public static CallPage of(List<Letter> letters) {
    List<Item> calls = letters.stream().skip(1).map(CallPage::itemOf).toList();
    return new CallPage(letters.isEmpty() ? new byte[0] : letters.get(0).body(), calls);
  }

  private static Item itemOf(Letter it) {
    String[] name = it.to().split(" ", 2);
    return new Item(it.from(), name[0], name[1], it.sentAt(), it.number(), it.body());
  }
}
