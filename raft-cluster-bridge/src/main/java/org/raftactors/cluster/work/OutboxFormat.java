package org.raftactors.cluster.work;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.raftactors.Codec;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/**
 * What an outbox stores and exchanges with its relay. Numbers are big-endian. A text is written by
 * {@link DataOutputStream#writeUTF}, which keeps every string intact. Bytes and lists begin with a
 * count of four bytes. A <i>pair</i> is two texts. A <i>letter</i> is the pair of sender and
 * target, its number and its time in milliseconds with eight bytes each, and the message's bytes.
 *
 * <p>A packet is the version, one byte for its kind, and then the components of that kind's record.
 * A snapshot is the version, and three {@code FrozenMap} snapshots with pairs as keys. Their values
 * are the last number sent, the list of waiting letters, and the last letter received followed by
 * the bytes of its result.
 *
 * <p>The version is one byte with the value 1. A packet stands inside the application's own
 * commands, and the snapshot inside the application's state, so neither needs a format level. The
 * exception is the packet of kind 7, which enters a log only at level 5. The bounds of an outbox
 * decide how commands are applied, so they must never change.
 */
final class OutboxFormat {
  static final int VERSION = 1;

  /** Immutable bytes that are compared by content. */
  static final class Bytes {
    static final Bytes NONE = new Bytes(new byte[0]);

    private final byte[] array;

    /** Takes the array over. */
    Bytes(byte[] array) {
      this.array = array;
    }

    <T> T decode(Codec<T> codec) {
      return CodecCalls.decode(codec, array);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(array);
    }
  }

  /** Names what one key stores about another key. */
  record Pair(String key, String other) {
    static final Comparator<Pair> ORDER =
        Comparator.comparing(Pair::key).thenComparing(Pair::other);

    Pair reversed() {
      return new Pair(other, key);
    }
  }

  /** An encoded message, from the pair's key to its other key. */
  record Letter(Pair pair, long number, long sentAt, Bytes body) {
    /** The size that counts towards the bounds. Replicas must agree, so it can never change. */
    long weight() {
      return 128L + 2L * pair.key().length() + 2L * pair.other().length() + body.array.length;
    }
  }

  record Receipt(Letter letter, Bytes result) {}

  /** The content of a packet. */
  sealed interface Step {}

  /** Kind 1 asks for the oldest letter of each pair, beginning with this pair. */
  record Scan(Pair first) implements Step {}

  /** Kind 2 answers a scan. */
  record Page(boolean more, List<Letter> letters) implements Step {}

  /** Kind 3 offers a letter to its target. */
  record Deliver(Letter letter) implements Step {}

  /** Kind 4 hands the target's result to the sender. */
  record Settle(Receipt receipt) implements Step {}

  /** Kind 5 answers a delivery with the target's result, or a settlement with no bytes. */
  record Applied(Bytes result) implements Step {}

  /** Kind 6 answers a packet that was out of turn. It says nothing about the message's fate. */
  record Ignored() implements Step {}

  /** Kind 7 holds a query, a command or an answer of the audit, in the bytes of that packet. */
  record Audit(Packet packet) implements Step {}

  static final Codec<Pair> PAIR = codec(OutboxFormat::writePair, OutboxFormat::readPair);
  static final Codec<Long> NUMBER = codec(DataOutputStream::writeLong, DataInputStream::readLong);
  static final Codec<List<Letter>> LETTERS =
      codec(OutboxFormat::writeLetters, OutboxFormat::readLetters);
  static final Codec<Receipt> RECEIPT =
      codec(OutboxFormat::writeReceipt, OutboxFormat::readReceipt);
  static final Codec<Step> STEP = codec(OutboxFormat::writeStep, OutboxFormat::readStep);

  private OutboxFormat() {}

  static void readVersion(DataInputStream in) throws IOException {
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException(
          "the data of an outbox has version %d, but this release reads only %d"
              .formatted(version, VERSION));
    }
  }

  private static void writeStep(DataOutputStream out, Step step) throws IOException {
    out.writeByte(VERSION);
    if (step instanceof Scan scan) {
      out.writeByte(1);
      writePair(out, scan.first());
    } else if (step instanceof Page page) {
      out.writeByte(2);
      out.writeBoolean(page.more());
      writeLetters(out, page.letters());
    } else if (step instanceof Deliver deliver) {
      out.writeByte(3);
      writeLetter(out, deliver.letter());
    } else if (step instanceof Settle settle) {
      out.writeByte(4);
      writeReceipt(out, settle.receipt());
    } else if (step instanceof Applied applied) {
      out.writeByte(5);
      writeBytes(out, applied.result());
    } else if (step instanceof Audit audit) {
      out.writeByte(7);
      writeBytes(out, new Bytes(audit.packet().encode()));
    } else {
      out.writeByte(6);
    }
  }

  private static Step readStep(DataInputStream in) throws IOException {
    readVersion(in);
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case 1 -> new Scan(readPair(in));
      case 2 -> new Page(in.readBoolean(), readLetters(in));
      case 3 -> new Deliver(readLetter(in));
      case 4 -> new Settle(readReceipt(in));
      case 5 -> new Applied(readBytes(in));
      case 6 -> new Ignored();
      case 7 -> audit(readBytes(in).array);
      default -> throw new IOException("the kind of packet " + kind + " is unknown");
    };
  }

  static Audit audit(byte[] packet) {
    return new Audit(Packet.decode(packet, 0, packet.length));
  }

  private static void writePair(DataOutputStream out, Pair pair) throws IOException {
    out.writeUTF(pair.key());
    out.writeUTF(pair.other());
  }

  private static Pair readPair(DataInputStream in) throws IOException {
    return new Pair(in.readUTF(), in.readUTF());
  }

  private static void writeLetter(DataOutputStream out, Letter letter) throws IOException {
    writePair(out, letter.pair());
    out.writeLong(letter.number());
    out.writeLong(letter.sentAt());
    writeBytes(out, letter.body());
  }

  private static Letter readLetter(DataInputStream in) throws IOException {
    return new Letter(readPair(in), in.readLong(), in.readLong(), readBytes(in));
  }

  private static void writeLetters(DataOutputStream out, List<Letter> letters) throws IOException {
    out.writeInt(letters.size());
    for (Letter letter : letters) {
      writeLetter(out, letter);
    }
  }

  private static List<Letter> readLetters(DataInputStream in) throws IOException {
    List<Letter> letters = new ArrayList<>();
    for (int left = readCount(in); left > 0; left--) {
      letters.add(readLetter(in));
    }
    return List.copyOf(letters);
  }

  private static void writeReceipt(DataOutputStream out, Receipt receipt) throws IOException {
    writeLetter(out, receipt.letter());
    writeBytes(out, receipt.result());
  }

  private static Receipt readReceipt(DataInputStream in) throws IOException {
    return new Receipt(readLetter(in), readBytes(in));
  }

  private static void writeBytes(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.array.length);
    out.write(bytes.array);
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    return new Bytes(in.readNBytes(readCount(in)));
  }

  /** The stream reads an array, so it knows exactly how many bytes are left. */
  private static int readCount(DataInputStream in) throws IOException {
    int count = in.readInt();
    if (count < 0 || count > in.available()) {
      throw new IOException("the count " + count + " does not fit the remaining bytes");
    }
    return count;
  }

  private interface Writer<T> {
    void write(DataOutputStream out, T value) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private static <T> Codec<T> codec(Writer<T> writer, Reader<T> reader) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
          writer.write(new DataOutputStream(bytes), value);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
      }

      @Override
      public T decode(byte[] bytes, int offset, int length) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, offset, length));
        try {
          T value = reader.read(in);
          if (in.available() > 0) {
            throw new IOException(in.available() + " bytes are left over");
          }
          return value;
        } catch (IOException e) {
          throw new IllegalArgumentException(length + " bytes are not from an outbox: " + e, e);
        }
      }
    };
  }
}
