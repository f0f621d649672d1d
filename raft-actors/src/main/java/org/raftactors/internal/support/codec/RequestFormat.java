package org.raftactors.internal.support.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.raftactors.PartitionId;
import org.raftactors.Propose;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/**
 * {@link Propose} and {@link Read}: version, what kind of answer, the reference to answer to, the
 * level of a read, checksum and length of the payload, CRC32C of all that, and the payload. The
 * payload's own checksum is the one that its proposer computed and goes into the log. A {@link
 * ProposeBatch}: version, id, reference, number of payloads, checksum and length of each, CRC32C of
 * all that, and the payloads.
 *
 * <p>A read with a lease or a token is written as a linearizable one, which satisfies both. Its own
 * level follows the payload, with CRC32C of all before: a release that does not know it never looks
 * there. The deadline and the queue time of a read come last, in the same way.
 *
 * <p>The ends of a {@link ProposeExactlyOnce} come last, after any traces: the byte 2, a long for
 * each payload, and CRC32C of all before. Release 0.8.0 never looks there either.
 *
 * <p>Only a fenced request has version 2, in which its generation follows the version.
 */
final class RequestFormat {

  static final int VERSION = 1;
  private static final int FENCED_VERSION = 2;

  private static final String PROPOSE = "proposal";
  private static final String PROPOSE_BATCH = "batch of proposals";
  private static final String READ = "read";
  private static final int LINEARIZABLE = 0;
  private static final int STALE = 1;
  private static final int LEASE = 2;
  private static final int AT_LEAST = 3;
  private static final int TIMES = 4;
  private static final int TRACES = 1;
  private static final int ENDS = 2;
  private static final int HEADER_HINT = 160;
  private static final int PAYLOAD_HEADER = 4 + 4;

  private RequestFormat() {}

  static int sizeHint(Payload payload) {
    return HEADER_HINT + payload.length();
  }

  static void write(Propose propose, ByteWriter out, Refs refs) {
    putVersion(propose.generation(), out);
    out.putByte(propose.resultEncoded() ? 1 : 0);
    out.putText(refs.toText(propose.replyTo()));
    putPayload(propose.command(), out);
  }

  static Propose readPropose(byte[] bytes, Refs refs) {
    ByteReader in = new ByteReader(PROPOSE, bytes, VERSION, FENCED_VERSION);
    long generation = getGeneration(in);
    boolean resultEncoded = in.getBoolean();
    String replyTo = in.getText("reference");
    Payload command = getPayload(in);
    return new Propose(command, resultEncoded, refs.resolve(replyTo), generation);
  }

  static int sizeHint(List<Payload> commands) {
    int size = HEADER_HINT;
    for (Payload command : commands) {
      size = Math.addExact(size, PAYLOAD_HEADER + command.length());
    }
    return size + TracedPayloads.bytesOfTraces(commands);
  }

  static void write(ProposeBatch batch, ByteWriter out, Refs refs) {
    putVersion(batch.generation(), out);
    out.putLong(batch.id());
    out.putText(refs.toText(batch.replyTo()));
    out.putInt(batch.commands().size());
    for (Payload command : batch.commands()) {
      out.putInt(command.crc32c());
      out.putInt(command.length());
    }
    out.putHeaderChecksum();
    for (Payload command : batch.commands()) {
      out.putRaw(command.bytes(), command.offset(), command.length());
    }
    if (batch.commands() instanceof TracedPayloads traced) {
      putTraces(traced, out);
    }
  }

  /** Traces follow the commands, with a checksum of their own. */
  private static void putTraces(TracedPayloads commands, ByteWriter out) {
    out.putByte(TRACES);
    out.putInt(TracedPayloads.bytesOfTraces(commands) / TracedPayloads.BYTES_OF_TRACE);
    for (int request = 0; request < commands.size(); request++) {
      for (var each : TracedPayloads.tracesOf(commands, request).byPlace().entrySet()) {
        out.putInt(request);
        out.putInt(each.getKey());
        out.putRaw(each.getValue().encode(), 0, Trace.BYTES);
      }
    }
    out.putHeaderChecksum();
  }

  static void putEnds(List<Long> ends, ByteWriter out) {
    if (!ends.isEmpty()) {
      out.putByte(ENDS);
      ends.forEach(out::putLong);
      out.putHeaderChecksum();
    }
  }

  /**
   * Refuses a damaged trailer that may have held ends, because a request without its end could be
   * applied twice. So fields that a later release appends must end with a checksum, too.
   */
  private static List<Long> getEnds(int count, ByteReader in) {
    if (in.remaining() < 1 + Long.BYTES + Integer.BYTES) {
      return List.of();
    } else if (!in.endsWithItsChecksum()) {
      throw in.malformed("the checksum of its trailer does not fit");
    } else if (in.getByte() != ENDS) {
      return List.of();
    }
    return LongStream.range(0, count).mapToObj(any -> in.getLongAtLeast(0, "end")).toList();
  }

  /** Ignores damaged traces, and whatever else a later release has appended. */
  private static List<Payload> withTraces(List<Payload> commands, ByteReader in) {
    if (in.remaining() == 0 || in.array()[in.position()] != TRACES || !in.endsWithItsChecksum()) {
      return commands;
    }
    in.skip(1);
    Map<Integer, Traces> found = new HashMap<>();
    for (int left = in.getCount("traces", TracedPayloads.BYTES_OF_TRACE); left > 0; left--) {
      Traces traces = found.computeIfAbsent(in.getInt(), request -> new Traces(new HashMap<>()));
      traces.byPlace().put(in.getInt(), Trace.read(in.array(), in.position()));
      in.skip(Trace.BYTES);
    }
    in.skip(Integer.BYTES); // The last checksum has covered this one.
    return TracedPayloads.of(commands, request -> found.getOrDefault(request, Traces.NONE));
  }

  static ProposeExactlyOnce readProposeExactlyOnce(byte[] bytes, Refs refs) {
    ByteReader in = new ByteReader(PROPOSE_BATCH, bytes, VERSION, FENCED_VERSION);
    ProposeBatch read = getBatch(in, refs);
    List<Long> ends = getEnds(read.commands().size(), in);
    return new ProposeExactlyOnce(
        read.id(), read.commands(), read.replyTo().unsafeUpcast(), read.generation(), ends);
  }

  static ProposeBatch readProposeBatch(byte[] bytes, Refs refs) {
    return getBatch(new ByteReader(PROPOSE_BATCH, bytes, VERSION, FENCED_VERSION), refs);
  }

  /** The commands are slices of the input's array. */
  private static ProposeBatch getBatch(ByteReader in, Refs refs) {
    long generation = getGeneration(in);
    long id = in.getLong();
    String replyTo = in.getText("reference");
    int count = in.getCount("commands", PAYLOAD_HEADER);
    int headers = in.position();
    in.skip(count * PAYLOAD_HEADER);
    in.checkHeader();
    ByteBuffer header =
        ByteBuffer.wrap(in.array()).order(ByteOrder.LITTLE_ENDIAN).position(headers);
    Payload[] commands = new Payload[count];
    for (int i = 0; i < count; i++) {
      int crc32c = header.getInt();
      commands[i] = payload(in, crc32c, header.getInt());
    }
    return new ProposeBatch(
        id, withTraces(Arrays.asList(commands), in), refs.resolve(replyTo), generation);
  }

  static void write(Read read, ByteWriter out, Refs refs) {
    putVersion(read.generation(), out);
    out.putByte(read.resultEncoded() ? 1 : 0);
    out.putText(refs.toText(read.replyTo()));
    if (read.level() instanceof ReadLevel.Stale stale && stale.token().isEmpty()) {
      out.putByte(STALE);
      out.putLong(nanos(stale.maxLag()));
    } else {
      out.putByte(LINEARIZABLE);
    }
    putPayload(read.query(), out);
    putCheaperLevel(read.level(), out);
    if (read.isTimed()) {
      out.putByte(TIMES);
      out.putLong(nanos(read.deadline()));
      out.putLong(nanos(read.queueTime()));
      out.putHeaderChecksum();
    }
  }

  private static void putCheaperLevel(ReadLevel level, ByteWriter out) {
    if (level.equals(ReadLevel.LEASE)) {
      out.putByte(LEASE);
      out.putHeaderChecksum();
    } else if (level instanceof ReadLevel.Stale stale && stale.token().isPresent()) {
      Token token = stale.token().get();
      out.putByte(AT_LEAST);
      out.putLong(token.partition().value());
      out.putLong(token.generation());
      out.putLong(token.term());
      out.putLong(token.index());
      out.putHeaderChecksum();
    }
  }

  private static int getKindOfAddition(ByteReader in) {
    return in.remaining() > 0 ? in.getByte() : LINEARIZABLE;
  }

  private static ReadLevel getCheaperLevel(ByteReader in, int kind) {
    ReadLevel level =
        kind == LEASE
            ? ReadLevel.LEASE
            : ReadLevel.atLeast(
                new Token(
                    new PartitionId(in.getLongAtLeast(0, "partition")),
                    in.getLong(),
                    in.getLongAtLeast(0, "term"),
                    in.getLongAtLeast(0, "index")));
    in.checkHeader();
    return level;
  }

  static Read readRead(byte[] bytes, Refs refs) {
    ByteReader in = new ByteReader(READ, bytes, VERSION, FENCED_VERSION);
    long generation = getGeneration(in);
    boolean resultEncoded = in.getBoolean();
    String replyTo = in.getText("reference");
    ReadLevel level = getLevel(in);
    Payload query = getPayload(in);
    int kind = getKindOfAddition(in);
    if (kind == LEASE || kind == AT_LEAST) {
      level = getCheaperLevel(in, kind);
      kind = getKindOfAddition(in);
    }
    if (kind != TIMES) { // What a later release has put there stays unread.
      return new Read(query, level, resultEncoded, refs.resolve(replyTo), generation);
    }
    Duration deadline = Duration.ofNanos(in.getLongAtLeast(0, "deadline"));
    Duration queueTime = Duration.ofNanos(in.getLongAtLeast(0, "queue time"));
    in.checkHeader();
    return new Read(
        query, level, resultEncoded, refs.resolve(replyTo), generation, deadline, queueTime);
  }

  private static ReadLevel getLevel(ByteReader in) {
    int level = in.getByte();
    if (level == LINEARIZABLE) {
      return ReadLevel.LINEARIZABLE;
    } else if (level == STALE) {
      return ReadLevel.stale(Duration.ofNanos(in.getLongAtLeast(0, "lag")));
    }
    throw in.malformed("unknown read level " + level);
  }

  /** Whole nanoseconds; a time beyond 292 years, which nothing distinguishes, as 292 years. */
  static long nanos(Duration duration) {
    return duration.toSeconds() > Long.MAX_VALUE / 1_000_000_000L - 1
        ? Long.MAX_VALUE
        : duration.toNanos();
  }

  private static void putVersion(long generation, ByteWriter out) {
    if (generation == Fence.UNFENCED) {
      out.putByte(VERSION);
    } else {
      out.putByte(FENCED_VERSION);
      out.putLong(generation);
    }
  }

  private static long getGeneration(ByteReader in) {
    return in.version() == VERSION ? Fence.UNFENCED : in.getLongAtLeast(1, "generation");
  }

  private static void putPayload(Payload payload, ByteWriter out) {
    out.putInt(payload.crc32c());
    out.putInt(payload.length());
    out.putHeaderChecksum();
    out.putRaw(payload.bytes(), payload.offset(), payload.length());
  }

  private static Payload getPayload(ByteReader in) {
    int crc32c = in.getInt();
    int length = in.getInt();
    in.checkHeader();
    return payload(in, crc32c, length);
  }

  private static Payload payload(ByteReader in, int crc32c, int length) {
    int offset = in.position();
    in.skip(length);
    Payload payload = new Payload(in.array(), offset, length, crc32c);
    if (!payload.isIntact()) {
      throw in.malformed("the checksum of its payload does not fit");
    }
    return payload;
  }
}
