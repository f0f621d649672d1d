package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.support.memory.HeapShare;

/** The watches of one replica, whose requests and answers pass through their format. */
class WatchesTest {
  private static final List<Long> NONE = List.of();

  private final HeapShare heap = HeapShare.of(2 << 20);
  private final Watches watches =
      new Watches(heap, new Watches.Total(), new AtomicLong()::getAndIncrement);

  /** Returns the answers to a request, including those that come later. */
  private List<WatchAnswer> send(WatchRequest request) {
    List<WatchAnswer> answers = new ArrayList<>();
    watches.receive(
        WatchRequest.decode(Payload.of(request.encode())),
        0,
        answer -> answers.add(WatchAnswer.decode(answer.encode())));
    return answers;
  }

  private long open(List<Long> keys) {
    WatchAnswer answer = send(new WatchRequest(0, 1, 0, false, keys, NONE)).get(0);
    assertThat(answer.changed()).isEqualTo(keys);
    return answer.watch();
  }

  private List<WatchAnswer> listen(long watch, long number, long heard) {
    return send(new WatchRequest(watch, number, heard, true, NONE, NONE));
  }

  private void change(long key) {
    watches.changed(key);
    watches.tellChanges();
  }

  private static WatchAnswer changes(long watch, Long... keys) {
    return new WatchAnswer(WatchAnswer.State.OPEN, watch, List.of(keys));
  }

  @Test
  void change_isRepeated_untilItsAnswerWasHeard() {
    long watch = open(List.of(7L, 8L));
    List<WatchAnswer> lost = listen(watch, 2, 1);
    change(9);
    assertThat(lost).isEmpty();
    change(7);

    assertThat(lost).containsExactly(changes(watch, 7L));
    assertThat(listen(watch, 3, 1)).containsExactly(changes(watch, 7L));
    assertThat(listen(watch, 5, 1)).containsExactly(changes(watch, 7L));
    assertThat(listen(watch, 6, 5)).isEmpty();
  }

  @Test
  void overtakenRequest_changesNothing() {
    long watch = open(List.of(7L));
    List<WatchAnswer> latest = listen(watch, 3, 1);

    send(new WatchRequest(watch, 2, 1, false, NONE, List.of(7L)));
    change(7);

    assertThat(latest).containsExactly(changes(watch, 7L));
  }

  @Test
  void manyChanges_comeInSeveralAnswers() {
    int most = WatchRequest.MOST_KEYS.get();
    long watch = open(LongStream.range(0, most).boxed().toList());
    send(new WatchRequest(watch, 2, 1, false, List.of(-1L), NONE));
    LongStream.range(-1, most).forEach(this::change);

    assertThat(listen(watch, 3, 2).get(0).changed()).hasSize(most);
    assertThat(listen(watch, 4, 3).get(0).changed()).hasSize(1);
  }

  @Test
  void endedWatches_areGone_withoutLeavingAnything() {
    long closed = open(List.of(7L));
    long dropped = open(List.of(7L));
    send(WatchRequest.closing(closed));
    List<WatchAnswer> waiting = listen(dropped, 2, 1);
    watches.dropAll();
    long expired = open(List.of(7L));
    watches.expire(Watches.LIFETIME.toNanos() - 1);
    assertThat(watches.isEmpty()).isFalse();
    watches.expire(Watches.LIFETIME.toNanos());

    assertThat(waiting).containsExactly(WatchAnswer.GONE);
    for (long watch : List.of(closed, dropped, expired)) {
      assertThat(listen(watch, 9, 1)).containsExactly(WatchAnswer.GONE);
    }
    assertThat(heap.used()).isZero();
  }

  @Test
  void watchBeyondHalfOfTheShare_isRefused_whileTheOthersGoOn() {
    long first = open(List.of(7L));
    long used = heap.used();
    List<Long> many = LongStream.range(0, 5_000).boxed().toList();

    assertThat(send(new WatchRequest(0, 1, 0, false, many, NONE)))
        .containsExactly(WatchAnswer.REFUSED);
    assertThat(heap.used()).isEqualTo(used);
    change(7);
    assertThat(listen(first, 2, 1)).containsExactly(changes(first, 7L));
  }

  @Test
  void request_hasFixedBytes_withoutBeingAPacket() {
    byte[] bytes = new WatchRequest(1, 2, 3, true, List.of(4L), NONE).encode();

    assertThat(HexFormat.of().formatHex(bytes, 16, bytes.length))
        .isEqualTo("7f%016x%016x%016x01%08x%016x%08x".formatted(1, 2, 3, 1, 4, 0));
    assertThat(Packet.isQuery(bytes, 0, bytes.length)).isTrue();
    assertThatIllegalArgumentException().isThrownBy(() -> Packet.decode(bytes, 0, bytes.length));
    for (int length = 0; length < bytes.length; length++) {
      Payload cut = Payload.of(Arrays.copyOf(bytes, length));
      assertThatIllegalArgumentException().isThrownBy(() -> WatchRequest.decode(cut));
    }
  }
}
