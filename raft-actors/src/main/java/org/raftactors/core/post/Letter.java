package org.raftactors.core.post;

import java.util.List;
import java.util.zip.CRC32C;

/**
 * A message from one key to another. Without its body, it is the mark of that message.
 *
 * @param number its place among the messages of its pair, from 1
 * @param sentAt in milliseconds of log time; never falls within a pair
 * @param previous the hash of the message before it
 * @param hash covers this message and all before it; 0 for a message that has not been sent
 * @param body the encoded command
 */
@SuppressWarnings("ArrayRecordComponent") // never changed; marks share one empty array
public record Letter(
    String from, String to, long number, long sentAt, long previous, long hash, byte[] body) {

  /** The greatest weight of a letter. Replicas must decide alike, so it can never change. */
  public static final int MAX_WEIGHT = 64 << 10;

  static final byte[] NO_BODY = new byte[0];

  private static final long NOTE = 0x44726f7070656421L;

  /** Makes a mark. */
  public Letter(String from, String to, long number, long sentAt, long previous, long hash) {
    this(from, to, number, sentAt, previous, hash, NO_BODY);
  }

  /** Returns the mark of a pair before its first letter. */
  public static Letter none(String from, String to) {
    return new Letter(from, to, 0, Long.MIN_VALUE, 0, 0);
  }

  /** Returns the mark before the first letter of this letter's pair. */
  public Letter none() {
    return none(from, to);
  }

  public List<String> pair() {
    return List.of(from, to);
  }

  public Letter mark() {
    return new Letter(from, to, number, sentAt, previous, hash);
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

  public boolean follows(Letter mark) {
    return number == mark.number + 1 && previous == mark.hash;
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
