package org.raftactors;

import org.raftactors.internal.support.codec.DefaultCodecs;

/**
 * Turns values into bytes and back. Encoding runs on the caller's thread, decoding on the state
 * machine's: a codec is used by many threads at once and keeps no state. Its format lives in the
 * log for as long as the log does.
 *
 * <p>The library encodes the results of exactly-once requests on every replica, because any replica
 * may have to answer a retry. The consequence of an exception depends on the call:
 *
 * <ul>
 *   <li>In a client, the call throws if the request was not sent. The stage fails if the result
 *       cannot be decoded.
 *   <li>If the leader cannot decode a new command, the command is rejected with {@code
 *       command-unreadable}.
 *   <li>If a replica cannot decode an entry of its log, it waits at that entry, answers only stale
 *       reads, and lets other replicas lead. A stream fails at that entry.
 *   <li>If the result of a command cannot be encoded, the command is applied, and its proposer gets
 *       {@link UnknownReason#RESULT_LOST}. The replica's log says so if the result was null.
 *   <li>If a codec fails for a read, that read is rejected.
 * </ul>
 *
 * <p>A client decodes each command once before sending it, and refuses a command that would arrive
 * as another one. For a {@code DiskMachine}, a row, message or result of a {@link CborCodec} is
 * also refused before its commit if it cannot be read back, or would come back changed. The default
 * codec also refuses such a query or answer.
 *
 * @param <T> the values
 */
public interface Codec<T> {

  /**
   * Returns the default codec of a class, which every method uses that takes a class in place of a
   * codec. It has the format of {@link PlainCodecs#TEXT} for {@code String}, {@link
   * PlainCodecs#BYTES} for {@code byte[]}, and otherwise {@link CborCodec#forJava(Class)}. A row of
   * {@code String} also has one byte before its text, so that it cannot be read as CBOR.
   *
   * @param type a record, a sealed type, or a simple class such as {@code Long}
   * @param <T> the values
   * @return the same codec for each call with this class
   * @throws IllegalArgumentException if two classes of a type have the same stored name
   */
  @SuppressWarnings("unchecked") // It was made for this class.
  static <T> Codec<T> of(Class<T> type) {
    return (Codec<T>) DefaultCodecs.BY_CLASS.get(type);
  }

  /**
   * Encodes.
   *
   * @param value the value to encode
   * @return fresh bytes that the codec does not touch again
   */
  byte[] encode(T value);

  /**
   * Decodes.
   *
   * @param bytes not to be changed
   * @param offset the first byte
   * @param length the number of bytes
   * @return the value
   * @throws IllegalArgumentException if the bytes are not of this codec's format
   */
  T decode(byte[] bytes, int offset, int length);
}
