package org.raftactors.internal.support.codec;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.WrongGeneration;
import org.raftactors.internal.core.reshape.AttachmentFormat;
import org.raftactors.internal.support.requests.Reshape;

/**
 * {@link Reshape} and {@link WrongGeneration}: version, the components in their order, and CRC32C
 * of all that. An attachment has the bytes that it gets in the log.
 */
final class FenceFormat {

  private static final int VERSION = 1;

  private FenceFormat() {}

  static void write(Reshape reshape, ByteWriter out, Refs refs) {
    out.putByte(VERSION);
    out.putLong(reshape.change().expectedGeneration());
    out.putLong(reshape.change().generation());
    out.putBytes(AttachmentFormat.write(reshape.change().attachment().orElse(null)));
    out.putText(refs.toText(reshape.replyTo()));
    out.putHeaderChecksum();
  }

  static Reshape readReshape(byte[] bytes, Refs refs) {
    ByteReader in = new ByteReader("request to reshape", bytes, VERSION, VERSION);
    long expected = in.getLong();
    long generation = in.getLong();
    ByteBuffer attachment = ByteBuffer.wrap(in.getBytes("attachment"));
    String replyTo = in.getText("reference");
    in.checkHeader();
    return new Reshape(
        expected,
        generation,
        Optional.ofNullable(AttachmentFormat.read(attachment)),
        refs.resolve(replyTo));
  }

  static void write(WrongGeneration answer, ByteWriter out) {
    out.putByte(VERSION);
    out.putLong(answer.partition().value());
    out.putLong(answer.batch());
    out.putLong(answer.requested());
    out.putLong(answer.generation());
    out.putByte(answer.sealed() ? 1 : 0);
    out.putHeaderChecksum();
  }

  static WrongGeneration readWrongGeneration(byte[] bytes) {
    ByteReader in = new ByteReader("wrong generation", bytes, VERSION, VERSION);
    WrongGeneration answer =
        new WrongGeneration(
            new PartitionId(in.getLongAtLeast(0, "partition")),
            in.getLong(),
            in.getLongAtLeast(1, "requested generation"),
            in.getLongAtLeast(1, "generation"),
            in.getBoolean());
    in.checkHeader();
    return answer;
  }
}
