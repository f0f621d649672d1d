package org.raftactors.cluster.work;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotView;
import org.raftactors.cluster.work.Outbox.Sent;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.util.KeySpace;

/** The bytes, bounds and repair of an outbox, and the sweeps of its relay, without a cluster. */
class OutboxTest {
  private static final ApplyContext NOW = new Context(1, 1, Instant.ofEpochMilli(9), true);
  private static final ApplyContext FOREIGN = new Context(1, 1, Instant.ofEpochMilli(9), false);
  private static final HexFormat HEX = HexFormat.of();

  private record Context(long index, long term, Instant timestamp, boolean ownsAll)
      implements ApplyContext {
    @Override
    public boolean owns(String key) {
      return ownsAll;
    }

    @Override
    public RandomGenerator random() {
      return new Random(index);
    }
  }

  private final List<String> received = new ArrayList<>();
  private final List<String> settled = new ArrayList<>();
  private final Outbox<String, String> outbox = fresh();
  private int proposals;

  @Test
  void bytes_neverChange() throws IOException {
    String letter = "000161" + "000162" + "0000000000000001" + "0000000000000009" + "000000016d";
    outbox.send(NOW, "a", "b", "m");
    OutboxPacket page = outbox.query(OutboxPacket.scan());
    OutboxPacket delivery = page.deliveries().get(0);
    OutboxPacket reply = outbox.apply(NOW, delivery);
    OutboxPacket settlement = delivery.settlement(reply).orElseThrow();

    assertThat(
            List.of(
                OutboxPacket.scan(), page, delivery, settlement, reply, outbox.apply(NOW, page)))
        .extracting(packet -> HEX.formatHex(packet.bytes()))
        .containsExactly(
            "010100000000",
            "01020000000001" + letter,
            "0103" + letter,
            "0104" + letter + "0000000172",
            "01050000000172",
            "0106");
    assertThat(HEX.formatHex(CborCodec.evolving(OutboxPacket.class).encode(reply)))
        .contains("656279746573" + "47" + "01050000000172");
    String snapshot =
        "01"
            + ("0100000001" + "00000006000161000162" + "00000008" + "0000000000000001")
            + ("0100000001" + "00000006000161000162" + "0000001f" + "00000001" + letter)
            + ("0100000001" + "00000006000162000161" + "00000020" + letter + "0000000172");
    assertThat(HEX.formatHex(bytesOf(outbox))).isEqualTo(snapshot);
    assertThat(bytesOf(restored(HEX.parseHex(snapshot)))).isEqualTo(HEX.parseHex(snapshot));
    assertThat(KeyGroups.of(16).keyOf("a")).isEqualTo("group-1");
  }

  @Test
  void foreignBytes_areRefused() {
    for (String bytes : List.of("", "0206", "0107", "010600", "01057fffffff", "0103")) {
      assertThatThrownBy(() -> new OutboxPacket(HEX.parseHex(bytes)))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> restored(new byte[] {2})).hasMessageContaining("version 2");
  }

  @Test
  void emptyMessage_isDeletedWithoutSettlement_whenItIsDropped() {
    outbox.send(NOW, "a", "b", "");
    OutboxPacket delivery = outbox.query(OutboxPacket.scan()).deliveries().get(0);
    OutboxAudit audit = new OutboxAudit(outbox);
    Letter none = Letter.none("a", "b");
    Letter dropped = audit.query(new Packet(Packet.Kind.NEXT, List.of(none))).get(0).dropped();

    audit.apply(NOW, new Packet(Packet.Kind.RESET, List.of(none, dropped)));
    assertThat(delivery.settlement(outbox.apply(NOW, delivery))).isEmpty();
    audit.apply(NOW, new Packet(Packet.Kind.RESUME, List.of(dropped)));

    assertThat(outbox.query(OutboxPacket.scan()).deliveries()).isEmpty();
    assertThat(received).isEmpty();
  }

  @Test
  void foreignKeys_areNotTouched() {
    assertThat(outbox.send(FOREIGN, "a", "b", "m")).isEqualTo(Sent.NOT_OWNED);
    outbox.send(NOW, "a", "b", "m");
    OutboxPacket delivery = outbox.query(OutboxPacket.scan()).deliveries().get(0);

    assertThat(delivery.settlement(outbox.apply(FOREIGN, delivery))).isEmpty();
    assertThat(received).isEmpty();
  }

  @Test
  void weight_isBounded_acrossRestoresSplitsAndMerges() throws IOException {
    String heaviest = "x".repeat(16 * 1024 - 128 - 2 * 5);
    assertThat(outbox.send(NOW, "1000", "b", heaviest + "x")).isEqualTo(Sent.TOO_LARGE);
    for (int i = 0; i < 2048; i++) {
      assertThat(outbox.send(NOW, "" + (1000 + i), "b", heaviest)).isEqualTo(Sent.QUEUED);
    }
    assertThat(outbox.send(NOW, "a", "b", "")).isEqualTo(Sent.FULL);
    assertThat(restored(bytesOf(outbox)).send(NOW, "a", "b", "")).isEqualTo(Sent.FULL);

    Outbox<String, String> child = fresh();
    outbox.split(child, new KeyRange(new KeySpace(1), 0, -1));
    assertThat(child.send(NOW, "a", "b", "")).isEqualTo(Sent.FULL);
    assertThat(outbox.send(NOW, "a", "b", "")).isEqualTo(Sent.QUEUED);
    outbox.merge(child);
    assertThat(outbox.send(NOW, "a", "b", "")).isEqualTo(Sent.FULL);

    nextPage(sweeps(outbox));
    assertThat(settled).hasSize(4);
    assertThat(outbox.send(NOW, "a", "b", "")).isEqualTo(Sent.QUEUED);
  }

  @Test
  void relay_reachesLaterPages_whileEarlierTargetsAreDown() {
    for (int i = 0; i < 300; i++) {
      outbox.send(NOW, "a" + i, "down", "lost");
    }
    List.of("1", "2", "3").forEach(message -> outbox.send(NOW, "z", "b", message));
    Sweeps sweeps = sweeps(outbox);

    for (int page = 0; page < 6; page++) {
      assertThat(sweeps.nextPage().toCompletableFuture()).isCompletedExceptionally();
    }

    assertThat(received).containsExactly("1", "2", "3");
    assertThat(settled).containsExactly("1r", "2r", "3r");
  }

  @Test
  void pair_stallsUntilItIsRepaired_afterItsTargetLostMessages() {
    outbox.send(NOW, "a", "b", "1");
    assertThat(nextPage(sweeps(outbox))).isTrue();
    outbox.send(NOW, "a", "b", "2");
    Outbox<String, String> target = fresh();
    Sweeps sweeps = sweeps(target);
    OutboxPacket late = outbox.query(OutboxPacket.scan()).deliveries().get(0);
    proposals = 0;

    for (int sweep = 0; sweep < 40; sweep++) {
      assertThat(nextPage(sweeps)).isFalse();
    }
    assertThat(proposals).isEqualTo(3);
    assertThat(outbox.numbers("a", "b")).isEqualTo(new Outbox.Numbers(2, 1, 0));

    target.resetReceived("b", "a", 10);
    assertThat(outbox.resetSent("a", "b", 10))
        .extracting(Outbox.Message::body)
        .containsExactly("2");
    outbox.send(NOW, "a", "b", "11");
    assertThat(late.settlement(target.apply(NOW, late))).isEmpty();
    assertThat(nextPage(sweeps)).isTrue();
    assertThat(received).containsExactly("1", "11");
    assertThat(settled).containsExactly("1r", "11r");
  }

  private static boolean nextPage(Sweeps sweeps) {
    return sweeps.nextPage().toCompletableFuture().join();
  }

  private Sweeps sweeps(Outbox<String, String> ownerOfB) {
    return new Sweeps(scan -> completedStage(outbox.query(scan)), one -> propose(ownerOfB, one));
  }

  private CompletionStage<OutboxPacket> propose(
      Outbox<String, String> ownerOfB, OutboxPacket packet) {
    proposals++;
    if (packet.key().equals("down")) {
      return failedStage(new IllegalStateException("the outcome is unknown"));
    }
    return completedStage((packet.key().equals("b") ? ownerOfB : outbox).apply(NOW, packet));
  }

  private Outbox<String, String> fresh() {
    return Outbox.of(
        PlainCodecs.TEXT,
        PlainCodecs.TEXT,
        (context, message) -> {
          received.add(message.body());
          return "r";
        },
        (context, message, result) -> settled.add(message.body() + result));
  }

  private Outbox<String, String> restored(byte[] snapshot) throws IOException {
    Outbox<String, String> copy = fresh();
    copy.restore(new ByteArrayInputStream(snapshot));
    return copy;
  }

  private static byte[] bytesOf(Outbox<String, String> outbox) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SnapshotView view = outbox.snapshot()) {
      view.writeTo(bytes);
    }
    return bytes.toByteArray();
  }
}
