package org.raftactors.internal.support.codec;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.message.SnapshotRequest;
import org.raftactors.internal.core.message.StateDigest;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.message.Wake;
import org.raftactors.internal.core.message.WriteDigests;

/**
 * A {@link PeerMessage} as bytes: version, group, from, to, type, term, the sender's reference (a
 * text, empty for none) and its link (host, empty for none, and then port and token), the message's
 * fields, CRC32C of all that, and the entries of an append. Behind the checksum, an acknowledged
 * heartbeat and an answer to a vote request may have a wall clock (0 for none) and the sender's
 * level (byte), each with CRC32C of all before it: releases that do not know them read up to the
 * first checksum. With leases, the promise of an acknowledged heartbeat follows its level in the
 * same way, then its flags (byte) if any is set, and the last index of a TimeoutNow its first
 * checksum. A pre-vote request may likewise have the term that its sender has led, and whether the
 * sender is cautious (byte). Types of later releases end with CRC32C of all before it: so a reader
 * that does not know one knows that it is undamaged.
 */
final class PeerMessageFormat {

  static final int VERSION = 2;

  private static final int STATELESS = 1;
  private static final int TABLES_FULL = 2;
  private static final int CLOCK_LEAPT = 4;
  private static final int FLAGS_BYTES = 1 + Integer.BYTES;
  private static final String WHAT = "message between replicas";

  private static final int HEADER_BYTES = 1 + 8 + 8 + 8 + 1 + 8 + 4 + 4 + 4;
  private static final int CLOCK_BYTES = 8 + 4;
  private static final int LEASE_BYTES = 8 + 4;
  private static final int PRE_VOTE_ADDITION_BYTES = 8 + 1 + 4;
  private static final int LEVEL_BYTES = 1 + 4;
  private static final int MAX_FIELD_BYTES = 8 + CLOCK_BYTES + LEVEL_BYTES + LEASE_BYTES;

  private static final int APPEND_REQUEST = 1;
  private static final int APPEND_ACCEPTED = 2;
  private static final int APPEND_REJECTED = 3;
  private static final int HEARTBEAT = 4;
  private static final int HEARTBEAT_ACK = 5;
  private static final int READ_INDEX_REQUEST = 6;
  private static final int READ_INDEX_RESPONSE = 7;
  private static final int PRE_VOTE_REQUEST = 8;
  private static final int PRE_VOTE_RESPONSE = 9;
  private static final int VOTE_REQUEST = 10;
  private static final int VOTE_RESPONSE = 11;
  private static final int TIMEOUT_NOW = 12;
  private static final int SNAPSHOT_REQUEST = 13;
  private static final int STATE_DIGEST = 14;
  private static final int SLEEP_REQUEST = 15;
  private static final int SLEEP_RESPONSE = 16;
  private static final int WAKE = 17;
  private static final int WRITE_DIGESTS = 18;

  private static final List<WriteDigests.Kind> DIGEST_KINDS = List.of(WriteDigests.Kind.values());

  private PeerMessageFormat() {}

  static int sizeHint(PeerMessage message) {
    int size = HEADER_BYTES;
    if (message.direct() != null) {
      size += 192;
    }
    return message.message() instanceof AppendRequest append
        ? size + 8 + 8 + 8 + 4 + EntryFrames.sizeOf(append.entries())
        : size + MAX_FIELD_BYTES;
  }

  static void write(PeerMessage envelope, ByteWriter out, Refs refs) {
    RaftMessage message = envelope.message();
    out.putByte(VERSION);
    out.putLong(envelope.group());
    out.putLong(envelope.from().value());
    out.putLong(envelope.to().value());
    out.putByte(typeOf(message));
    out.putLong(message.term());
    ActorRef<RaftPartition.Command> direct = envelope.direct();
    out.putText(direct == null ? "" : refs.toText(direct));
    putLink(out, envelope.link());
    if (message instanceof AppendRequest append) {
      Fields.putPosition(out, append.previous());
      out.putLong(append.leaderCommit());
      out.putInt(append.entries().size());
      out.putHeaderChecksum();
      EntryFrames.write(append.entries(), out);
    } else {
      writeFields(message, out);
      out.putHeaderChecksum();
      writeAdditions(message, envelope.level(), out);
    }
  }

  private static void writeAdditions(RaftMessage message, int level, ByteWriter out) {
    long promise = message instanceof HeartbeatAck ack ? ack.promiseNanos() : 0;
    int flags = message instanceof HeartbeatAck ack ? flagsOf(ack) : 0;
    boolean levelled =
        promise != 0 || flags != 0 || (level != 0 && PeerMessage.tellsLevel(message));
    long clock = clockOf(message);
    if (clock != 0 || levelled) {
      out.putLong(clock);
      out.putHeaderChecksum();
    }
    if (levelled) {
      out.putByte(level);
      out.putHeaderChecksum();
    }
    if (promise != 0 || flags != 0) {
      out.putLong(promise);
      out.putHeaderChecksum();
    }
    if (flags != 0) {
      out.putByte(flags);
      out.putHeaderChecksum();
    }
    if (message instanceof TimeoutNow word && word.lastIndex() != TimeoutNow.ANY_LOG) {
      out.putLong(word.lastIndex());
      out.putHeaderChecksum();
    }
    if (message instanceof PreVoteRequest request
        && (request.ledTerm() != 0 || request.cautious())) {
      out.putLong(request.ledTerm());
      out.putByte(request.cautious() ? 1 : 0);
      out.putHeaderChecksum();
    }
  }

  private static int flagsOf(HeartbeatAck ack) {
    return (ack.stateless() ? STATELESS : 0)
        | (ack.tablesFull() ? TABLES_FULL : 0)
        | (ack.clockLeapt() ? CLOCK_LEAPT : 0);
  }

  private static long clockOf(RaftMessage message) {
    if (message instanceof HeartbeatAck ack) {
      return ack.clockMillis();
    }
    return message instanceof VoteResponse vote ? vote.clockMillis() : 0;
  }

  private static void putLink(ByteWriter out, @Nullable LinkAddress link) {
    out.putText(link == null ? "" : link.host());
    if (link != null) {
      out.putInt(link.port());
      out.putLong(link.tokenHigh());
      out.putLong(link.tokenLow());
    }
  }

  private static @Nullable LinkAddress getLink(ByteReader in) {
    String host = in.getText("host of a link");
    if (host.isEmpty()) {
      return null;
    }
    int port = in.getInt();
    if (!LinkAddress.isPort(port)) {
      throw in.malformed("port " + port + " of a link");
    }
    return new LinkAddress(host, port, in.getLong(), in.getLong());
  }

  private static void writeFields(RaftMessage message, ByteWriter out) {
    if (message instanceof AppendAccepted accepted) {
      out.putLong(accepted.matchIndex());
    } else if (message instanceof AppendRejected rejected) {
      out.putLong(rejected.previousIndex());
      Fields.putPosition(out, rejected.hint());
      out.putLong(rejected.lastIndex());
    } else if (message instanceof Heartbeat heartbeat) {
      out.putLong(heartbeat.leaderCommit());
      out.putLong(heartbeat.round());
    } else if (message instanceof HeartbeatAck ack) {
      out.putLong(ack.round());
    } else if (message instanceof ReadIndexRequest request) {
      out.putLong(request.readId());
    } else if (message instanceof ReadIndexResponse response) {
      out.putLong(response.readId());
      out.putLong(response.readIndex());
    } else if (message instanceof PreVoteRequest request) {
      Fields.putPosition(out, request.last());
    } else if (message instanceof PreVoteResponse response) {
      out.putByte(response.granted() ? 1 : 0);
    } else if (message instanceof VoteRequest request) {
      Fields.putPosition(out, request.last());
      out.putByte(request.leadershipTransfer() ? 1 : 0);
    } else if (message instanceof VoteResponse response) {
      out.putByte(response.granted() ? 1 : 0);
    } else if (message instanceof SnapshotRequest request) {
      out.putLong(request.atLeastIndex());
    } else if (message instanceof StateDigest digest) {
      out.putLong(digest.index());
      out.putLong(digest.digest());
    } else if (message instanceof WriteDigests digests) {
      out.putByte(DIGEST_KINDS.indexOf(digests.kind()));
      out.putLong(digests.origin());
      out.putLong(digests.from());
      out.putLong(digests.to());
      out.putInt(digests.values().size());
      digests.values().forEach(out::putLong);
    } else if (message instanceof SleepRequest request) {
      out.putLong(request.lastIndex());
      out.putLong(request.round());
    } else if (message instanceof SleepResponse response) {
      out.putLong(response.round());
      out.putByte(response.agreed() ? 1 : 0);
    } else if (!(message instanceof TimeoutNow || message instanceof Wake)) { // without fields
      throw unknown(message);
    }
  }

  private static int typeOf(RaftMessage message) {
    if (message instanceof AppendRequest) {
      return APPEND_REQUEST;
    } else if (message instanceof AppendAccepted) {
      return APPEND_ACCEPTED;
    } else if (message instanceof AppendRejected) {
      return APPEND_REJECTED;
    } else if (message instanceof Heartbeat) {
      return HEARTBEAT;
    } else if (message instanceof HeartbeatAck) {
      return HEARTBEAT_ACK;
    } else if (message instanceof ReadIndexRequest) {
      return READ_INDEX_REQUEST;
    } else if (message instanceof ReadIndexResponse) {
      return READ_INDEX_RESPONSE;
    } else if (message instanceof PreVoteRequest) {
      return PRE_VOTE_REQUEST;
    } else if (message instanceof PreVoteResponse) {
      return PRE_VOTE_RESPONSE;
    } else if (message instanceof VoteRequest) {
      return VOTE_REQUEST;
    } else if (message instanceof VoteResponse) {
      return VOTE_RESPONSE;
    } else if (message instanceof TimeoutNow) {
      return TIMEOUT_NOW;
    } else if (message instanceof SnapshotRequest) {
      return SNAPSHOT_REQUEST;
    } else if (message instanceof StateDigest) {
      return STATE_DIGEST;
    } else if (message instanceof SleepRequest) {
      return SLEEP_REQUEST;
    } else if (message instanceof SleepResponse) {
      return SLEEP_RESPONSE;
    } else if (message instanceof Wake) {
      return WAKE;
    } else if (message instanceof WriteDigests) {
      return WRITE_DIGESTS;
    }
    throw unknown(message);
  }

  private static IllegalArgumentException unknown(RaftMessage message) {
    return new IllegalArgumentException("no format for " + message.getClass().getName());
  }

  static PeerMessage read(byte[] bytes, Refs refs) {
    ByteReader in = new ByteReader(WHAT, bytes, VERSION, VERSION);
    long group = in.getLong();
    ReplicaId from = Fields.getReplica(in);
    ReplicaId to = Fields.getReplica(in);
    int type = in.getByte();
    long term = in.getLongAtLeast(0, "term");
    String direct = in.getText("reference");
    LinkAddress link = getLink(in);
    RaftMessage message = type == APPEND_REQUEST ? readAppend(in, term) : readOther(in, type, term);
    ActorRef<RaftPartition.Command> sender = resolve(direct, refs);
    if (!PeerMessage.tellsLevel(message) || in.remaining() < CLOCK_BYTES) {
      return new PeerMessage(group, from, to, sender, link, withAdditions(message, in));
    }
    message = withClock(message, in.getLong());
    in.checkHeader();
    int level = readLevel(in);
    return new PeerMessage(group, from, to, sender, link, withAdditions(message, in), level);
  }

  private static RaftMessage withAdditions(RaftMessage message, ByteReader in) {
    if (message instanceof PreVoteRequest request && in.remaining() >= PRE_VOTE_ADDITION_BYTES) {
      long ledTerm = in.getLongAtLeast(0, "term that the sender has led");
      boolean cautious = in.getBoolean();
      in.checkHeader();
      return new PreVoteRequest(request.term(), request.last(), ledTerm, cautious);
    }
    boolean mayHaveIt = message instanceof HeartbeatAck || message instanceof TimeoutNow;
    if (!mayHaveIt || in.remaining() < LEASE_BYTES) {
      return message;
    }
    RaftMessage whole =
        message instanceof HeartbeatAck ack
            ? new HeartbeatAck(
                ack.term(), ack.round(), ack.clockMillis(), in.getLongAtLeast(0, "promise"), false)
            : new TimeoutNow(message.term(), getIndex(in));
    in.checkHeader();
    if (whole instanceof HeartbeatAck ack && in.remaining() >= FLAGS_BYTES) {
      int flags = in.getByte();
      in.checkHeader();
      return new HeartbeatAck(
          ack.term(),
          ack.round(),
          ack.clockMillis(),
          ack.promiseNanos(),
          (flags & STATELESS) != 0,
          (flags & TABLES_FULL) != 0,
          (flags & CLOCK_LEAPT) != 0);
    }
    return whole;
  }

  private static @Nullable ActorRef<RaftPartition.Command> resolve(String text, Refs refs) {
    return text.isEmpty() ? null : refs.<RaftPartition.Command>resolve(text);
  }

  private static AppendRequest readAppend(ByteReader in, long term) {
    LogPosition previous = Fields.getPosition(in);
    long leaderCommit = in.getLongAtLeast(0, "leader's commit index");
    int count = in.getInt();
    in.checkHeader();
    Fields.checkEntryCount(in, count);
    List<LogEntry> entries = EntryFrames.read(in, previous, count);
    return new AppendRequest(term, previous, entries, leaderCommit);
  }

  private static RaftMessage readOther(ByteReader in, int type, long term) {
    RaftMessage message = readFields(in, type, term);
    in.checkHeader();
    return message;
  }

  private static RaftMessage withClock(RaftMessage message, long clock) {
    return message instanceof HeartbeatAck ack
        ? new HeartbeatAck(ack.term(), ack.round(), clock)
        : new VoteResponse(message.term(), ((VoteResponse) message).granted(), clock);
  }

  private static int readLevel(ByteReader in) {
    if (in.remaining() < LEVEL_BYTES) {
      return 0;
    }
    int level = in.getByte() & 0xff;
    in.checkHeader();
    return level;
  }

  private static RaftMessage readFields(ByteReader in, int type, long term) {
    return switch (type) {
      case APPEND_ACCEPTED -> new AppendAccepted(term, getIndex(in));
      case APPEND_REJECTED ->
          new AppendRejected(term, getIndex(in), Fields.getPosition(in), getIndex(in));
      case HEARTBEAT -> new Heartbeat(term, getIndex(in), in.getLong());
      case HEARTBEAT_ACK -> new HeartbeatAck(term, in.getLong());
      case READ_INDEX_REQUEST -> new ReadIndexRequest(term, in.getLong());
      case READ_INDEX_RESPONSE ->
          new ReadIndexResponse(term, in.getLong(), in.getLongAtLeast(-1, "read index"));
      case PRE_VOTE_REQUEST -> new PreVoteRequest(term, Fields.getPosition(in));
      case PRE_VOTE_RESPONSE -> new PreVoteResponse(term, in.getBoolean());
      case VOTE_REQUEST -> new VoteRequest(term, Fields.getPosition(in), in.getBoolean());
      case VOTE_RESPONSE -> new VoteResponse(term, in.getBoolean());
      case TIMEOUT_NOW -> new TimeoutNow(term);
      case SNAPSHOT_REQUEST -> new SnapshotRequest(term, getIndex(in));
      case STATE_DIGEST -> new StateDigest(term, getIndex(in), in.getLong());
      case SLEEP_REQUEST -> new SleepRequest(term, getIndex(in), in.getLong());
      case SLEEP_RESPONSE -> new SleepResponse(term, in.getLong(), in.getBoolean());
      case WAKE -> new Wake(term);
      case WRITE_DIGESTS -> readWriteDigests(in, term);
      default ->
          throw in.endsWithItsChecksum()
              ? new UnknownTypeException(type)
              : in.malformed("unknown type of message " + type);
    };
  }

  private static WriteDigests readWriteDigests(ByteReader in, long term) {
    int kind = in.getByte();
    long origin = in.getLong();
    long from = getIndex(in);
    long to = getIndex(in);
    int count = in.getInt();
    if (kind < 0 || kind >= DIGEST_KINDS.size() || count < 0 || count > WriteDigests.MAX_VALUES) {
      throw in.malformed(count + " digests of kind " + kind);
    }
    List<Long> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(in.getLong());
    }
    try {
      return new WriteDigests(term, DIGEST_KINDS.get(kind), origin, from, to, values);
    } catch (IllegalArgumentException e) {
      throw in.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static long getIndex(ByteReader in) {
    return in.getLongAtLeast(0, "index");
  }
}
