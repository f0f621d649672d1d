package org.raftactors.internal.core.post;

import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A message from one key to another. Without its body, it is the mark of that message.
 *
 * @param number its place among the messages of its pair, from 1
 * @param sentAt in milliseconds of log time; never falls within a pair
 * @param previous the hash of the message before it
 * @param hash covers this message and all before it; 0 for a message that has not been sent
 * @param body the encoded command
 * @param stage how far a target has come in forgetting this mark. Everything else is live
 * @param since the log time at which a stored mark has reached its stage, unless it is live
 * @param trace of the command that has sent the message. No mark and no packet's bytes have it
 */
@SuppressWarnings("ArrayRecordComponent") // never changed; marks share one empty array
public record Letter(
    String from,
    String to,
    long number,
    long sentAt,
    long previous,
    long hash,
    byte[] body,
    Stage stage,
    long since,
    @Nullable Trace trace) {

  /** The stages through which a target's mark passes. The ordinal is part of the formats. */
  public enum Stage {
    /** Only the next letter of the pair follows the mark. */
    LIVE,
    /** The sender may forget the pair, so a later first letter follows the mark, too. */
    RETIRED,
    /** The mark is retired, and the sender was seen to have forgotten the pair. */
    ALONE,
    /**
     * No mark is stored, but one may have been deleted. Its time is the partition's floor. If
     * {@code previous} names a cluster, {@code since} is the floor that this cluster has inherited.
     */
    ABSENT,
    /**
     * The letter is no mark. It ends a step of forgetting, and its {@code previous} names the
     * uneven cluster that has proposed the step.
     */
    PROPOSER
  }

  /** The floor of a partition that has never forgotten a pair. */
  public static final long NO_FLOOR = Long.MIN_VALUE;

  /** The number that names no cluster. */
  public static final long NO_CLUSTER = 0;

  /** The greatest weight of a letter. Replicas must decide alike, so it can never change. */
  public static final int MAX_WEIGHT = 64 << 10;

  static final byte[] NO_BODY = new byte[0];

  private static final long NOTE = 0x44726f7070656421L;

  /** Makes a letter or a mark without a trace. */
  public Letter(
      String from,
      String to,
      long number,
      long sentAt,
      long previous,
      long hash,
      byte[] body,
      Stage stage,
      long since) {
    this(from, to, number, sentAt, previous, hash, body, stage, since, null);
  }

  /** Makes a letter. */
  public Letter(
      String from, String to, long number, long sentAt, long previous, long hash, byte[] body) {
    this(from, to, number, sentAt, previous, hash, body, Stage.LIVE, 0);
  }

  /** Makes a mark. */
  public Letter(String from, String to, long number, long sentAt, long previous, long hash) {
    this(from, to, number, sentAt, previous, hash, NO_BODY);
  }

  /** Returns the mark of a pair before its first letter. */
  public static Letter none(String from, String to) {
    return new Letter(from, to, 0, Long.MIN_VALUE, 0, 0);
  }

  /** Returns a message without a number, which is applied without being stored. */
  public static Letter direct(String from, String to, byte[] command) {
    return new Letter(from, to, 0, 0, 0, 0, command);
  }

  public boolean isToItself() {
    return from.equals(to);
  }

  /** Returns the mark before the first letter of this letter's pair. */
  public Letter none() {
    return none(from, to);
  }

  public List<String> pair() {
    return List.of(from, to);
  }

  public Letter mark() {
    return inStage(stage, since);
  }

  public Letter traced(@Nullable Trace parent) {
    return parent == null
        ? this
        : new Letter(from, to, number, sentAt, previous, hash, body, stage, since, parent);
  }

  /** Returns this mark in another stage. */
  public Letter inStage(Stage next, long millis) {
    return new Letter(from, to, number, sentAt, previous, hash, NO_BODY, next, millis);
  }

  public boolean isLive() {
    return stage == Stage.LIVE;
  }

  /** Returns the mark of a target that stores none for this pair. */
  public Letter absent(long floor) {
    return floor == NO_FLOOR ? none() : absent(floor, NO_CLUSTER, 0);
  }

  /** Returns such a mark for a target that knows which floor a cluster has inherited. */
  public Letter absent(long floor, long cluster, long inherited) {
    return new Letter(from, to, 0, floor, cluster, 0, NO_BODY, Stage.ABSENT, inherited);
  }

  /** Returns the letter that names a cluster as the {@link Stage#PROPOSER} of a step. */
  public static Letter proposer(long cluster) {
    return new Letter("", "", 0, 0, cluster, 0, NO_BODY, Stage.PROPOSER, 0);
  }

  /** Tells whether a target's mark proves that no cluster before this one forgot this letter. */
  public boolean isLaterThanInherited(Letter mark, long cluster) {
    return mark.stage == Stage.ABSENT
        && cluster != NO_CLUSTER
        && mark.previous == cluster
        && sentAt > mark.since;
  }

  /** Returns a mark that this first letter follows, and no first letter that was sent earlier. */
  public Letter opening() {
    return new Letter(from, to, 0, sentAt - 1, 0, 0, NO_BODY, Stage.RETIRED, 0);
  }

  /** Returns the letter that is sent after this letter. */
  public Letter followedBy(long millis, byte[] command) {
    CRC32C checksum = new CRC32C();
    checksum.update(command);
    long time = Math.max(millis, sentAt);
    long chained = mix(mix(hash, time), checksum.getValue()) | 1;
    return new Letter(from, to, number + 1, time, hash, chained, command);
  }

  private static long mix(long hash, long word) {
    long product = (hash * 0x9e3779b97f4a7c15L + word) * 0xff51afd7ed558ccdL;
    return product ^ (product >>> 32);
  }

  /** Returns a stand-in for the letter after this letter, which has not been sent yet. */
  public Letter unsent() {
    return new Letter(from, to, number + 1, sentAt, hash, 0);
  }

  /** Returns a mark that this letter follows. */
  public Letter before() {
    return new Letter(from, to, number - 1, sentAt, 0, previous);
  }

  /** Returns the mark by which a target notes that an operator has dropped this letter. */
  public Letter dropped() {
    return new Letter(from, to, number, sentAt, hash, hash);
  }

  public boolean isDropped() {
    return hash != 0 && previous == hash;
  }

  /**
   * Returns this mark with a note that an operator has dropped a letter. No letter follows such a
   * mark. Its hashes, which are stored, tell the letter and its number.
   */
  public Letter noting(Letter dropped) {
    long identity = mix(dropped.hash, dropped.sentAt) | 1;
    return new Letter(from, to, number, sentAt, identity, identity + NOTE + dropped.number);
  }

  /** Returns the number of the letter whose drop this mark {@linkplain #noting notes}, or 0. */
  public long notedDrop() {
    long noted = hash - previous - NOTE;
    return previous != 0 && noted > 0 && noted <= number ? noted : 0;
  }

  /** Tells whether a target with this mark takes this letter next. */
  public boolean follows(Letter mark) {
    if (number == 1 && !mark.isLive()) {
      return hash == 0 || sentAt > mark.sentAt;
    }
    return number == mark.number + 1 && previous == mark.hash;
  }

  /** Tells whether a target with this mark could have received this letter, and forgotten that. */
  public boolean mayBeForgottenBy(Letter mark) {
    // A live mark with a lower number and a later time belongs to a pair that has begun again.
    boolean isEarlier = mark.isLive() ? sentAt < mark.sentAt : sentAt <= mark.sentAt;
    return hash != 0 && number > mark.number && isEarlier && !follows(mark);
  }

  /** Tells whether only the floor keeps this letter from following a mark. */
  public boolean isTooOldFor(Letter mark) {
    return number == 1 && mark.stage == Stage.ABSENT && mayBeForgottenBy(mark);
  }

  /**
   * Returns this mark's number, or 0 if a letter shows that the pair's numbers have begun again.
   */
  public long numberBeside(Letter letter) {
    boolean continues = letter.number > number + 1 || letter.previous == hash;
    boolean isLater = letter.sentAt > sentAt || letter.follows(this);
    return !isLive() && !continues && isLater ? 0 : number;
  }

  /** Tells whether a target's mark is still as it was read. */
  public boolean isUnchangedFrom(Letter read) {
    return matches(read)
        && stage == read.stage
        && since == read.since
        && (isLive() || sentAt == read.sentAt);
  }

  /** Tells whether two letters or marks of one pair stand for the same message. */
  public boolean matches(Letter other) {
    return number == other.number && hash == other.hash;
  }

  /** Returns the size that counts towards bounds, which exceeds the size in any format. */
  public long weight() {
    return 128L + 2L * from.length() + 2L * to.length() + body.length;
  }
}
