package org.raftactors.cluster.internal.client.once;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.cluster.internal.client.plain.PipelineFixture;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Request;

/**
 * A session's pipeline on a link that carries its messages one after the other. Questions for the
 * leader get no answer, since they wait on the same link for longer than their timeout.
 */
class ExactlyOnceSlowLinkTest implements ExactlyOnceEffects {
  private static final long SECOND = 1_000_000_000;
  private static final int MEBIBYTE = 1 << 20;
  private static final ReplicaId NEAR = new ReplicaId(1);
  private static final ReplicaId FAR = new ReplicaId(2);

  private record Sent(ExactlyOnceBatch batch, List<Payload> entries, long arrivesAt) {}

  private final ArrayDeque<Sent> link = new ArrayDeque<>();
  private final Set<ExactlyOnceBatch> awaited = new HashSet<>();
  private final List<ExactlyOnceEnd> ends = new ArrayList<>();
  private final ExactlyOnceTable table = new ExactlyOnceTable(1, 1 << 20);
  private final ExactlyOnceCalls calls =
      new ExactlyOnceCalls(
          listener -> new Lane<>(1, 600_000, listener), (call, end) -> call.receiver.accept(end));
  private final ExactlyOncePipeline pipeline =
      new ExactlyOncePipeline(
          PipelineFixture.settings(), 64 << 10, new SplittableRandom(1), calls, this);
  private ReplicaId leader = NEAR;
  private long bytesPerSecond = MEBIBYTE / 3;
  private long latency;
  private int toLose;
  private long now;
  private long busyUntil;
  private long sentBytes;
  private long index;

  @Override
  public void send(ExactlyOnceBatch batch, List<Payload> entries) {
    long bytes = entries.stream().mapToLong(Payload::length).sum();
    sentBytes += bytes;
    busyUntil = Math.max(now, busyUntil) + bytes * SECOND / bytesPerSecond;
    awaited.add(batch);
    if (toLose > 0) {
      toLose--;
    } else {
      link.add(new Sent(batch, entries, busyUntil + latency));
    }
  }

  @Override
  public void forget(ExactlyOnceBatch batch) {
    awaited.remove(batch);
  }

  @Override
  public void look(boolean everywhere) {}

  @Override
  public ReplicaId nearest() {
    return NEAR;
  }

  @Override
  public boolean isReshaping() {
    return false;
  }

  /** Submits commands with the default deadline, and returns the seconds until all are answered. */
  private double complete(int count, int bytes) {
    long began = now;
    ExactlyOnceEntry entry = new ExactlyOnceEntry.Plain(0, Body.of(Command.of(new byte[bytes])));
    for (int i = 0; i < count; i++) {
      ExactlyOnceCall call =
          new ExactlyOnceCall(
              ExactlyOnceScope.BY_KEY, keys -> entry, now + 30 * SECOND, new Until(), ends::add);
      pipeline.add(call, Request.of(call, entry), now);
    }
    pipeline.advance(now);
    while (!calls.isEmpty()) {
      if (link.isEmpty() || pipeline.nextDeadline() < link.element().arrivesAt()) {
        now = pipeline.nextDeadline();
        pipeline.advance(now);
      } else {
        deliver(link.remove());
      }
    }
    assertThat(ends).allMatch(ExactlyOnceEnd.Answered.class::isInstance);
    return (double) (now - began) / SECOND;
  }

  private void deliver(Sent sent) {
    now = sent.arrivesAt();
    var results = sent.entries().stream().map(entry -> answer(sent.batch().to, entry)).toList();
    if (awaited.contains(sent.batch())) {
      pipeline.answered(sent.batch(), 0, results, now);
    }
  }

  private ProposalResult<byte[]> answer(ReplicaId by, Payload payload) {
    if (!by.equals(leader)) {
      return new ProposalResult.Rejected<>(
          RejectReason.NOT_LEADER, Optional.of(leader), Duration.ZERO);
    }
    var entry = new LogEntry(++index, 1, 0, EntryKind.HOSTED, payload);
    return new ProposalResult.Committed<>(
        table.apply(entry, any -> new byte[0]).encode(),
        new Token(new PartitionId(1), 1, 1, index));
  }

  @Test
  void largeCommands_areSoonSentOnlyOnce_whenEachTakesSeconds() {
    for (int i = 0; i < 5; i++) {
      complete(1, MEBIBYTE);
    }
    assertThat(sentBytes / MEBIBYTE).isLessThanOrEqualTo(8);
    assertThat(complete(1, MEBIBYTE)).isLessThan(3.1);
  }

  @Test
  void largeCommand_reachesTheLeader_whenAFollowerIsAskedFirst() {
    leader = FAR;
    complete(1, 1);
    now += SECOND;
    complete(1, MEBIBYTE);
    assertThat(sentBytes / MEBIBYTE).isLessThanOrEqualTo(5);
  }

  @Test
  void backlog_isSentOnce_whileAnswersKeepComing() {
    complete(100, 50 << 10);
    assertThat(sentBytes).isLessThan(101 * (50 << 10));
  }

  /** Each copy of a small command gets the whole result, which may be what takes so long. */
  @Test
  void smallCommands_areSoonSentOnlyOnce_whenTheirAnswersTakeSeconds() {
    latency = 3 * SECOND;
    complete(1, 1);
    sentBytes = 0;
    complete(1, 1_000);
    assertThat(sentBytes).isLessThan(2_000);
  }

  @Test
  void overdueRefusal_leadsToTheLeader() {
    leader = FAR;
    latency = 3 * SECOND / 2;
    assertThat(complete(1, 1)).isLessThan(10);
  }

  @Test
  void lostLargeCommand_isRetriedAfterASecond_onceTheLinkIsFastAgain() {
    complete(1, MEBIBYTE);
    now = busyUntil;
    link.clear();
    bytesPerSecond = 100 * MEBIBYTE;
    complete(1, MEBIBYTE);
    toLose = 1;
    assertThat(complete(1, MEBIBYTE)).isBetween(1.0, 1.1);
  }
}
