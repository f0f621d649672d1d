package org.raftactors.cluster.work;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.work.OutboxFormat.Applied;
import org.raftactors.cluster.work.OutboxFormat.Deliver;
import org.raftactors.cluster.work.OutboxFormat.Letter;
import org.raftactors.cluster.work.OutboxFormat.Page;
import org.raftactors.cluster.work.OutboxFormat.Pair;
import org.raftactors.cluster.work.OutboxFormat.Receipt;
import org.raftactors.cluster.work.OutboxFormat.Scan;
import org.raftactors.cluster.work.OutboxFormat.Settle;
import org.raftactors.cluster.work.OutboxFormat.Step;
import org.raftactors.internal.core.post.Packet;

/**
 * A command, query or result that an {@link OutboxRelay} exchanges with an {@link Outbox}. An
 * application only carries packets, in a record that is one of its commands, queries and results.
 * {@code CborCodec} handles a packet like any other record, and other codecs store its {@link
 * #bytes}. <b>Never accept packets from your own callers</b>, because a packet can deliver any
 * message.
 *
 * <p>A test can play the relay without a cluster: it passes {@link #scan} to the outbox as a query,
 * applies the {@link #deliveries} of the answer, and applies the {@link #settlement} of each.
 *
 * @param bytes the encoded packet
 */
@SuppressWarnings("ArrayRecordComponent") // copied, and compared by content
public record OutboxPacket(byte[] bytes) {

  /**
   * Checks and copies the bytes.
   *
   * @param bytes from {@link #bytes} of another packet
   * @throws IllegalArgumentException if the bytes are not a packet
   */
  public OutboxPacket {
    bytes = bytes.clone();
    var unused = OutboxFormat.STEP.decode(bytes, 0, bytes.length);
  }

  static OutboxPacket of(Step step) {
    return new OutboxPacket(OutboxFormat.STEP.encode(step));
  }

  Step step() {
    return OutboxFormat.STEP.decode(bytes, 0, bytes.length);
  }

  /** {@return a copy of the encoded packet} */
  @Override
  public byte[] bytes() {
    return bytes.clone();
  }

  /** {@return the key whose state a command changes, or the empty string for other packets} */
  public String key() {
    Step step = step();
    if (step instanceof Deliver deliver) {
      return deliver.letter().pair().other();
    } else if (step instanceof OutboxFormat.Audit audit && audit.packet().kind().isCommand()) {
      var mark = audit.packet().letters().get(0);
      return audit.packet().kind() == Packet.Kind.RESET ? mark.to() : mark.from();
    }
    return step instanceof Settle settle ? settle.receipt().letter().pair().key() : "";
  }

  /** {@return the query for the first page of the messages that a partition has to deliver} */
  public static OutboxPacket scan() {
    return of(new Scan(new Pair("", "")));
  }

  /**
   * {@return the commands that deliver the oldest message of each pair in this page}
   *
   * @throws IllegalStateException if this packet is not the answer to a scan
   */
  public List<OutboxPacket> deliveries() {
    return as(Page.class).letters().stream().map(letter -> of(new Deliver(letter))).toList();
  }

  /**
   * {@return the query for the page after this page, or empty after the last page}
   *
   * @throws IllegalStateException if this packet is not the answer to a scan
   */
  public Optional<OutboxPacket> nextScan() {
    Page page = as(Page.class);
    if (!page.more()) {
      return Optional.empty();
    }
    Pair last = page.letters().get(page.letters().size() - 1).pair();
    return Optional.of(of(new Scan(new Pair(last.key(), last.other() + '\0'))));
  }

  /**
   * Returns the command that hands the result of this delivery to the sender.
   *
   * @param reply the committed result of this very packet
   * @return empty if the delivery was out of turn, which says nothing about the message's fate
   * @throws IllegalStateException if this packet is not a delivery
   */
  public Optional<OutboxPacket> settlement(OutboxPacket reply) {
    Letter letter = as(Deliver.class).letter();
    return reply.step() instanceof Applied applied
        ? Optional.of(of(new Settle(new Receipt(letter, applied.result()))))
        : Optional.empty();
  }

  private <S extends Step> S as(Class<S> kind) {
    Step step = step();
    if (!kind.isInstance(step)) {
      throw new IllegalStateException(this + " is not of the kind " + kind.getSimpleName());
    }
    return kind.cast(step);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof OutboxPacket packet && Arrays.equals(bytes, packet.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** {@return the kind of packet, and for a delivery its number and keys, but never the message} */
  @Override
  public String toString() {
    Step step = step();
    if (step instanceof Deliver deliver) {
      Letter letter = deliver.letter();
      return "OutboxPacket[Deliver %d from '%s' to '%s']"
          .formatted(letter.number(), letter.pair().key(), letter.pair().other());
    }
    return "OutboxPacket[" + step.getClass().getSimpleName() + "]";
  }
}
