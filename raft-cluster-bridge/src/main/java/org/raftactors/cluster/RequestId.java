package org.raftactors.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.once.Until;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.support.util.Hashes;

/**
 * The name that a caller gives to one request, such as an {@code Idempotency-Key} or an order
 * number. Proposals with the same key and id are applied once, from whichever node they come.
 *
 * <p>A partition keeps an id for at least {@code
 * raft-actors.node.client.exactly-once.id-time-to-live}, which by default is a day for a {@code
 * DiskMachine} and ten minutes otherwise, or for twice the deadline of its call if that is longer.
 * From format level 5 on, each retry that the partition recognizes lets that time begin anew. The
 * time is only a lower bound. Expiry is measured by the timestamps of log entries, and the gap
 * between two entries counts as 10 s at most, unless the leader has recorded that the partition was
 * idle. Ids therefore survive a stop of the whole cluster, and a jump of the clocks costs them at
 * most 10 s. If writes are more than 10 s apart, or the leader changes, an id can live much longer.
 * The same holds for sessions and the outcomes of tickets.
 *
 * <p>For a {@code DiskMachine}, an id and its result are a row on disk, and a command that throws
 * leaves its id free for a retry. The leader's {@code id-time-to-live} is then the minimum for all
 * callers. Other state machines keep a bounded number of ids on the heap, for the caller's time.
 *
 * <p>An id belongs to its key, with one exception. A log entry identifies its key by the key's
 * 64-bit hash and by a digest of 128 bits. The entry lacks the digest while the cluster is below
 * format level 4, or if its command is within 85 bytes of {@code
 * raft-actors.partition.max-entry-bytes}. Two keys with the same hash then share their ids and
 * timers.
 *
 * <p>A retry does not let the id's time begin anew if its command is within those 85 bytes, if a
 * split has separated the keys of its batch, or in a {@link RaftGroup} that does not record.
 *
 * <p>Ids on the heap need the same {@code id-time-to-live} in all processes. One busy key can use
 * up the 262,144 ids of its partition. They also count in {@code raft-actors.tables.memory}: with
 * heaps of 1 GiB, three nodes reject new ids after about 900,000, and more partitions do not help.
 * For a higher rate, use a larger heap, a shorter time, or a session. A flow with ids waits until
 * ids expire.
 *
 * <p>A client whose clock is wrong by more than 30 s gets {@code request-expired} once, and its
 * next call works.
 */
public final class RequestId {
  private static final Instant EARLIEST_END = Instant.parse("1970-01-02T00:00:00Z");
  private static final Instant LATEST_END = Instant.parse("9999-12-31T23:59:59Z");

  private final String text;
  private final Id id;
  private final long fingerprint;

  /** True if the fingerprint is still to be computed from the encoded commands. */
  private final boolean awaitsCommands;

  private final @Nullable Instant end;

  RequestId(String text, long fingerprint) {
    this(text, fingerprint, false, null);
  }

  private RequestId(String text, long fingerprint, boolean awaitsCommands, @Nullable Instant end) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("a request id must not be empty");
    }
    this.text = text;
    this.id = hash(text);
    this.fingerprint = fingerprint;
    this.awaitsCommands = awaitsCommands;
    this.end = end;
  }

  /**
   * Makes an id that covers the command with which it is proposed. A retry gets the first result,
   * and another command with the same key and id fails with {@link RequestIdReusedException}.
   *
   * <p>The commands are compared as their codec encodes them. So a retry must send the same
   * command, without a new timestamp, random number or order of a hashed collection. It also fails
   * if a new version of the application encodes the command differently, as when it fills a new
   * field. Use {@link #of(String, byte[])} if retries must succeed in these cases. All attempts of
   * a request must make their id with the same method.
   *
   * @param id any text that is not empty
   * @return the id
   */
  public static RequestId forCommand(String id) {
    return new RequestId(id, 0, true, null);
  }

  /**
   * Makes an id whose repetitions fail with {@link RequestIdReusedException} if their content
   * differs. <b>Only the content is compared, and not the command</b>, so the content must include
   * everything that distinguishes two requests. A retry therefore succeeds even after a deployment
   * that encodes the command differently.
   *
   * @param id any text that is not empty
   * @param content the request as it came from outside, such as method, path and body; not the
   *     encoded command, which another release may encode otherwise
   * @return the id
   */
  public static RequestId of(String id, byte[] content) {
    return new RequestId(id, fingerprintOf(content));
  }

  /**
   * Makes an id as {@link #of(String, byte[])} does, from the UTF-8 bytes of a text.
   *
   * @param id any text that is not empty
   * @param content the request as it came from outside, such as {@code "deposit 100"}; not the
   *     command's {@code toString()}, which changes when its class gains a field
   * @return the id
   */
  public static RequestId of(String id, String content) {
    return of(id, content.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns this id with an end. All calls with the same key, id and end are applied at most once
   * together, however late any of them comes. Choose the end once, before the first attempt, and
   * pass it with every retry.
   *
   * <p>The partition compares the end with its log time. It rejects a call for good with {@link
   * org.raftactors.RejectCause#REQUEST_EXPIRED} if the end has passed, or is more than {@code
   * id-time-to-live} ahead. An earlier attempt may have been applied even then. A leader of release
   * 0.8.0 ignores the end.
   *
   * @param end the time from which on the request must not be applied
   * @return the id with that end
   * @throws IllegalArgumentException if the end is before 2 January 1970, or after the year 9999
   */
  public RequestId until(Instant end) {
    return new RequestId(text, fingerprint, awaitsCommands, checkedEnd(end));
  }

  static Instant checkedEnd(Instant end) {
    if (end.isBefore(EARLIEST_END) || end.isAfter(LATEST_END)) {
      throw new IllegalArgumentException(
          "the end %s of a request id must be from %s to %s"
              .formatted(end, EARLIEST_END, LATEST_END));
    }
    return end;
  }

  /** Returns the caller's end for a new call, if there is one. */
  Until endOr(Until ofClient) {
    return end == null ? ofClient : new Until(end);
  }

  /** Part of the stored format. Hashes UTF-16, since UTF-8 makes all lone surrogates the same. */
  static Id hash(String text) {
    ByteBuffer units = ByteBuffer.allocate(Character.BYTES * text.length());
    units.asCharBuffer().put(text);
    ByteBuffer digest = sha256(units.array());
    return new Id(digest.getLong(), digest.getLong());
  }

  static long fingerprintOf(byte[] content) {
    return sha256(content).getLong();
  }

  private static ByteBuffer sha256(byte[] bytes) {
    return ByteBuffer.wrap(Hashes.sha256().digest(bytes));
  }

  Id id() {
    return id;
  }

  boolean awaitsCommands() {
    return awaitsCommands;
  }

  /** Returns the id whose fingerprint is complete for these commands. Part of the stored format. */
  RequestId boundTo(Body body) {
    if (!awaitsCommands) {
      return this;
    }
    MessageDigest digest = Hashes.sha256();
    for (Command command : body.commands()) {
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(command.length()).array());
      digest.update(command.bytes(), command.offset(), command.length());
    }
    return new RequestId(text, ByteBuffer.wrap(digest.digest()).getLong(), false, end);
  }

  /** Differs for a batch, whose recorded result has another form than that of one command. */
  long fingerprint(boolean batch) {
    return batch ? ~fingerprint : fingerprint;
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof RequestId other
        && text.equals(other.text)
        && fingerprint == other.fingerprint
        && awaitsCommands == other.awaitsCommands
        && Objects.equals(end, other.end);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
