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
 * <h2>Values that would not come back</h2>
 *
 * <p>A command of your own codec must come back equal. A refused command of a {@code RaftRequest}
 * is answered with {@code not-encoded}, and the reader of a refused answer gets {@code
 * query-failed}. The check costs nothing for a record of numbers, texts, enums and lists, unless it
 * has its own constructor, accessors or annotations. These values are refused:
 *
 * <ul>
 *   <li>A record as the key of a map, unless its only component has {@code @JsonValue}.
 *   <li>A {@code Long} or a record in a field of the type {@code Object}, or of a type parameter
 *       that nothing binds.
 *   <li>A {@code TreeMap} or {@code TreeSet} with a comparator, unless a constructor sorts it
 *       again. Without a comparator, its field must be a {@code SortedMap} or {@code SortedSet},
 *       except in a result or query.
 *   <li>A {@code Calendar} with a time zone, or a {@code Random}.
 *   <li>A private field without a getter, unless it is {@code transient}, and a value that
 *       {@code @JsonIgnore} leaves out. A field with {@code access = READ_ONLY} comes back.
 *   <li>A getter that changes its field, such as the case of a text. Let the constructor do that.
 * </ul>
 *
 * <h2>Reading after a class has changed</h2>
 *
 * <p>The default codecs refuse an unknown field of a command, query or row, unless it is an empty
 * list or set. They skip an unknown field of a result, unless the result also lacks a field that is
 * no {@code Optional}. A missing primitive is refused, unless its class gives it an initial value
 * other than 0 or false. If a value from before its record joined a sealed type fits several
 * classes, it is refused until the interface has {@code @JsonTypeInfo(use = SIMPLE_NAME,
 * defaultImpl = Deposit.class)}.
 *
 * <p>A field, an element, the key of a map or a whole row can be read as another type only in these
 * cases:
 *
 * <ul>
 *   <li>A number becomes any type of number that holds it without a loss.
 *   <li>A text, which includes enums and times, becomes a {@code String}, enum, {@code UUID}, time
 *       or similar type that keeps all of it.
 *   <li>A list, set or array becomes any of these, but a set only if its elements differ.
 *   <li>Null becomes anything but a primitive.
 *   <li>Any value becomes an {@code Optional} of such a type, or a field that itself writes this
 *       form.
 * </ul>
 *
 * <p>Convert any other field with the migration of {@code CborCodec.forJava}, whose added texts and
 * whole numbers may have any form that Jackson reads. If Jackson's own conversion is right for
 * every stored value, allow it with {@code @JsonFormat(lenient = TRUE)}. No types are stored, so
 * these changes cannot be detected:
 *
 * <ul>
 *   <li>A unit or meaning changes, or two fields or constants exchange their names.
 *   <li>A record becomes a map, an {@code Object} or another record with the same fields, or the
 *       reverse.
 *   <li>A list becomes a sorted set, or a number as a map's key becomes a text.
 *   <li>A {@code Duration} becomes a {@code BigDecimal} of seconds, or an instant if it exceeds 31
 *       years. The reverse holds for a decimal with nine places.
 *   <li>A list of whole numbers becomes a local date or time, or 16 bytes become a {@code UUID}, or
 *       the reverse.
 *   <li>A whole row becomes a {@code String} or {@code byte[]}, or stops being a {@code byte[]}.
 *       The same holds for a {@code String} row from below format level 9, where the text "5" is
 *       the {@code Long} -22.
 *   <li>A field of a result is renamed, and is an {@code Optional} or has a setter or a default
 *       value.
 *   <li>A new field holds an empty list or set, which an older class skips.
 *   <li>A record of a sealed type stops reading the values from before it joined that type, and
 *       another class reads them. Name the record as {@code defaultImpl} before you change it.
 * </ul>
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
