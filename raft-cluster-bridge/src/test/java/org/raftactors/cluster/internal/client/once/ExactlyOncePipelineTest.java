package org.raftactors.cluster.internal.client.once;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.plain.PipelineFixture;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;
import org.raftactors.internal.core.once.client.Repeater;
import org.raftactors.internal.core.once.client.Request;

/** A pipeline against the real table, with scripted time and messages. */
class ExactlyOncePipelineTest implements ExactlyOnceEffects {
  private static final long MILLI = 1_000_000;
  private static final long TTL_MILLIS = 5_000;
  private static final ReplicaId NEAR = new ReplicaId(1);
  private static final ReplicaId FAR = new ReplicaId(2);
  private static final ExactlyOnceEnd UNKNOWN =
      new ExactlyOnceEnd.Unanswered(new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));

  private static final ProposalResult.Rejected<byte[]> FAILED =
      ProposalResult.Rejected.of(RejectCause.COMMAND_FAILED, Duration.ZERO);

  private record Sent(ExactlyOnceBatch batch, List<Payload> entries) {}

  private final List<Sent> wire = new ArrayList<>();
  private final Set<ExactlyOnceBatch> awaited = new HashSet<>();
  private final List<String> looks = new ArrayList<>();
  private final List<Long> applied = new ArrayList<>();
  private final Map<Long, ExactlyOnceEnd> ends = new HashMap<>();
  private final ExactlyOnceTable table = new ExactlyOnceTable(1, 1 << 20);
  private ExactlyOnceCalls calls = callsOf(listener -> new Lane<>(1, TTL_MILLIS, listener));
  private ExactlyOncePipeline pipeline = pipelineOf(calls);
  private long now;
  private long logMillis;
  private long index;
  private long submitted;
  private int messages;
  private int looksEverywhere;
  private boolean reshaping;

  private static ExactlyOnceCalls callsOf(
      Function<Listener<ExactlyOnceCall>, Channel<ExactlyOnceCall>> channel) {
    return new ExactlyOnceCalls(channel, (call, end) -> call.receiver.accept(end));
  }

  private ExactlyOncePipeline pipelineOf(ExactlyOnceCalls open) {
    return new ExactlyOncePipeline(
        PipelineFixture.settings(), 64 << 10, new SplittableRandom(1), open, this);
  }

  @Override
  public void send(ExactlyOnceBatch batch, List<Payload> entries) {
    messages++;
    awaited.add(batch);
    wire.add(new Sent(batch, entries));
  }

  @Override
  public void forget(ExactlyOnceBatch batch) {
    awaited.remove(batch);
  }

  @Override
  public void look(boolean everywhere) {
    looksEverywhere += everywhere ? 1 : 0;
    looks.add((everywhere ? "all@" : "nearest@") + now / MILLI);
  }

  @Override
  public ReplicaId nearest() {
    return NEAR;
  }

  @Override
  public boolean isReshaping() {
    return reshaping;
  }

  /** The position of each command is the number of its call. */
  private void submit(int count, long withinMillis) {
    for (int i = 0; i < count; i++) {
      long number = submitted++;
      ExactlyOnceEntry entry = new ExactlyOnceEntry.Plain(number, Body.of(Command.of(new byte[1])));
      ExactlyOnceCall call =
          new ExactlyOnceCall(
              ExactlyOnceScope.BY_KEY,
              keys -> entry,
              now + withinMillis * MILLI,
              new Until(),
              end -> assertThat(ends.put(number, end)).isNull());
      pipeline.add(call, Request.of(call, entry), now);
    }
    pipeline.advance(now);
  }

  private void pass(long millis) {
    long end = now + millis * MILLI;
    while (pipeline.nextDeadline() <= end) {
      assertThat(pipeline.nextDeadline()).as("the timer does not spin").isGreaterThan(now);
      now = pipeline.nextDeadline();
      pipeline.advance(now);
    }
    now = end;
  }

  private ProposalResult<byte[]> apply(Payload payload) {
    Outcome outcome =
        table.apply(
            new LogEntry(++index, 1, logMillis, EntryKind.HOSTED, payload),
            entry -> {
              applied.add(entry.position());
              return new byte[0];
            });
    return new ProposalResult.Committed<>(
        outcome.encode(), new Token(new PartitionId(1), 1, 1, index));
  }

  private void answer(int place, Function<Payload, ProposalResult<byte[]>> replica) {
    Sent sent = wire.remove(place);
    List<ProposalResult<byte[]>> results = sent.entries().stream().map(replica).toList();
    if (awaited.contains(sent.batch())) {
      pipeline.answered(sent.batch(), 0, results, now);
    }
  }

  private void serve() {
    for (int step = 0; step < 10_000 && !(wire.isEmpty() && calls.isEmpty()); step++) {
      if (wire.isEmpty()) {
        pass(10);
      } else {
        answer(0, this::apply);
      }
    }
    assertThat(ends).hasSize((int) submitted);
    assertThat(awaited).isEmpty();
    assertThat(pipeline.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  private static ProposalResult<byte[]> refusal(RejectReason reason) {
    return new ProposalResult.Rejected<>(reason, Optional.of(FAR), Duration.ZERO);
  }

  private void openWith(int count) {
    submit(count, 60_000);
    answer(0, this::apply);
  }

  @Test
  void childOfASplit_isAskedAgainSoon_whileItStarts() {
    reshaping = true;
    submit(1, 60_000);
    var starting =
        new ProposalResult.Rejected<byte[]>(
            RejectReason.RESTORING, Optional.empty(), Duration.ofSeconds(1));
    while (now < 800 * MILLI) {
      answer(0, any -> starting);
      assertThat(pipeline.nextDeadline() - now).isLessThanOrEqualTo(100 * MILLI);
      now = pipeline.nextDeadline();
      pipeline.advance(now);
    }
    assertThat(messages).isLessThan(50);
    assertThat(looksEverywhere).as("another replica may lead already").isBetween(1, messages / 3);
    serve();
  }

  @Test
  void commands_leaveInFewMessagesAndOnceEach() {
    openWith(10_000);
    serve();
    assertThat(applied).hasSize(10_000).isSorted();
    assertThat(index).isEqualTo(10_001);
    assertThat(messages).isLessThan(30);
  }

  /** Runs 2 ms of a leader that commits one entry in that time, and queues 250. */
  private void stepOfSlowLeader(ArrayDeque<Runnable> queue) {
    while (!wire.isEmpty()) {
      Sent sent = wire.remove(0);
      for (int i = 0; i < sent.entries().size(); i++) {
        int place = i;
        Payload entry = sent.entries().get(i);
        if (queue.size() < 250) {
          queue.add(() -> pipeline.answered(sent.batch(), place, List.of(apply(entry)), now));
        } else {
          pipeline.answered(sent.batch(), place, List.of(refusal(RejectReason.OVERLOADED)), now);
        }
      }
    }
    pass(2);
    if (!queue.isEmpty()) {
      queue.remove().run();
    }
  }

  @Test
  void fourfoldLoad_isRefusedAtOnceAndLeavesAShortQueue() {
    ArrayDeque<Runnable> queue = new ArrayDeque<>();
    int steps = 5_000;
    int refusedAtOnce = 0;
    for (int i = 0; i < steps; i++) {
      int ended = ends.size();
      submit(4, 30_000);
      refusedAtOnce += ends.size() - ended;
      stepOfSlowLeader(queue);
    }
    assertThat(applied.size()).isGreaterThan(steps * 9 / 10);
    for (int i = 0; i < 400; i++) {
      stepOfSlowLeader(queue);
    }
    assertThat(calls.size()).as("open calls 800 ms later").isZero();
    assertThat(applied).isSorted().hasSize(4 * steps - refusedAtOnce);
    applied.forEach(ends::remove);
    assertThat(ends.values())
        .allMatch(
            end ->
                end instanceof ExactlyOnceEnd.Unanswered unanswered
                    && unanswered.result() instanceof ProposalResult.Rejected<?> no
                    && no.reason() == RejectReason.OVERLOADED
                    && no.retryAfter().toMillis() >= 300);
    submit(2_000, 30_000);
    assertThat(calls.size()).as("a burst at rest").isEqualTo(2_000);
  }

  @Test
  void backlogOfAMerge_isWorkedOffWithoutARefusal() {
    ArrayDeque<Runnable> queue = new ArrayDeque<>();
    submit(1_500, 30_000);
    pipeline.inherited(now);
    for (int i = 0; i < 4_000; i++) {
      submit(i % 4 == 0 ? 1 : 0, 30_000);
      stepOfSlowLeader(queue);
    }
    assertThat(applied).isSorted().hasSize(2_500);
  }

  @Test
  void calls_waitThroughAStall_afterAnOverloadHasPassed() {
    ArrayDeque<Runnable> queue = new ArrayDeque<>();
    submit(300, 30_000);
    for (int i = 0; i < 4_000; i++) {
      submit(i % 2, 30_000);
      stepOfSlowLeader(queue);
      submit(calls.size() < 20 ? 1 : 0, 30_000); // never at rest
    }
    pass(3_000);
    int open = calls.size();
    submit(100, 30_000);
    assertThat(calls.size()).isEqualTo(open + 100);
  }

  /** The slow calls stand for the first calls of a cold JVM. */
  @Test
  void burst_isNotRefused_forOneRefusalAfterSlowLoneCalls() {
    openWith(1);
    serve();
    for (int i = 0; i < 4; i++) {
      submit(1, 30_000);
      pass(500);
      serve();
    }
    submit(2, 30_000);
    pass(700);
    answer(0, entry -> refusal(RejectReason.OVERLOADED));
    submit(118, 30_000);
    assertThat(calls.size()).isEqualTo(120);
  }

  @Test
  void bulkLoad_waits_whenItsDeadlineIsLong() {
    ArrayDeque<Runnable> queue = new ArrayDeque<>();
    for (int i = 0; i < 1_000; i++) {
      submit(4, 600_000);
      stepOfSlowLeader(queue);
    }
    assertThat(applied.size() + calls.size()).isEqualTo(4_000);
  }

  @Test
  void copy_goesToTheNewLeader_withoutWaiting() {
    openWith(1);
    answer(0, entry -> refusal(RejectReason.NOT_LEADER));
    pipeline.sawLeader(NEAR, 2, now);
    assertThat(wire).extracting(sent -> sent.batch().to).containsExactly(FAR, NEAR);
  }

  private void redirectTo(ReplicaId leader) {
    answer(
        0,
        any ->
            new ProposalResult.Rejected<>(
                RejectReason.NOT_LEADER, Optional.of(leader), Duration.ZERO));
  }

  private List<ReplicaId> addressees() {
    return wire.stream().map(sent -> sent.batch().to).toList();
  }

  /** Leaves the pipeline idle, after the far replica has served it. */
  private void flowToFar() {
    submit(1, 60_000);
    redirectTo(FAR);
    serve();
  }

  @Test
  void silentLeader_isCheckedEvery100MillisAndLeftAfterASecond() {
    flowToFar();
    submit(1, 60_000);
    pass(350);
    assertThat(looks).containsExactly("nearest@100", "nearest@200", "nearest@300");
    pass(649);
    assertThat(addressees()).containsExactly(FAR);
    pass(1);
    assertThat(addressees()).containsExactly(FAR, NEAR);
    assertThat(looks).hasSize(10).endsWith("nearest@900", "all@1000");
  }

  @Test
  void leader_isTrustedFor100Millis_afterItsLastAnswer() {
    flowToFar();
    pass(99);
    submit(1, 60_000);
    assertThat(addressees()).containsExactly(FAR);
    serve();
    pass(100);
    submit(2, 60_000);
    assertThat(addressees()).containsExactly(NEAR);
    assertThat(wire.get(0).entries()).hasSize(1);
  }

  @Test
  void thirdHintInARow_isFollowedAfterAPause() {
    submit(1, 60_000);
    redirectTo(FAR);
    redirectTo(NEAR);
    redirectTo(FAR);
    assertThat(wire).isEmpty();
    pass(10);
    assertThat(addressees()).containsExactly(FAR);
  }

  @Test
  void overloadedLeader_isAskedAgain_afterTheNamedTime() {
    flowToFar();
    submit(1, 60_000);
    answer(
        0,
        any ->
            new ProposalResult.Rejected<>(
                RejectReason.OVERLOADED, Optional.empty(), Duration.ofMillis(40)));
    pass(39);
    assertThat(wire).isEmpty();
    pass(1);
    assertThat(addressees()).containsExactly(FAR);
  }

  /** A new leader in a young JVM estimates its pause from a few slow rounds. */
  @Test
  void overloadedLeader_isAskedAgainSoon_onceItHasCommittedTheEarlierCopies() {
    flowToFar();
    submit(1, 60_000);
    submit(1, 60_000);
    answer(
        1,
        any ->
            new ProposalResult.Rejected<>(
                RejectReason.OVERLOADED, Optional.empty(), Duration.ofSeconds(1)));
    pass(100);
    answer(0, this::apply);
    pass(PipelineFixture.settings().backOffMin().toMillis());
    assertThat(addressees()).containsExactly(FAR);
  }

  @Test
  void slowLeader_isHeard_afterLaterCopiesHaveLeft() {
    openWith(3);
    pass(3_500);
    assertThat(wire).extracting(sent -> sent.entries().size()).containsExactly(3, 1, 1, 1);
    answer(0, this::apply);
    assertThat(ends.values()).hasSize(3).allMatch(ExactlyOnceEnd.Answered.class::isInstance);
  }

  /** Sends two copies of a request without a session, and lets the second copy fail. */
  private void failInDoubt() {
    refuseInDoubt(FAILED);
  }

  private void refuseInDoubt(ProposalResult.Rejected<byte[]> refusal) {
    calls = callsOf(Repeater::new);
    pipeline = pipelineOf(calls);
    submit(1, 60_000);
    pass(1_000);
    answer(1, any -> refusal);
    assertThat(ends).isEmpty();
  }

  @Test
  void failedRequest_isNotRepeatedAndIsRejected_whenEveryCopyWasRefused() {
    failInDoubt();
    pass(5_000);
    assertThat(messages).isEqualTo(2);

    answer(0, any -> refusal(RejectReason.NOT_LEADER));

    assertThat(ends).isEqualTo(Map.of(0L, new ExactlyOnceEnd.Unanswered(FAILED)));
  }

  @Test
  void failedRequest_isCommitted_whenAnotherCopyIsApplied() {
    failInDoubt();

    answer(0, this::apply);

    assertThat(ends.get(0L)).isInstanceOf(ExactlyOnceEnd.Answered.class);
  }

  @Test
  void failedRequest_holdsUpNoOtherAndIsUnknownAtItsDeadline_whenACopyIsLost() {
    failInDoubt();
    wire.clear();

    submit(50, 60_000);
    answer(0, this::apply);
    assertThat(applied).hasSize(50).doesNotContain(0L);

    pass(58_000);
    assertThat(ends).doesNotContainKey(0L);
    assertThat(wire).isEmpty();

    pass(1_000);
    assertThat(ends).containsEntry(0L, UNKNOWN);
    assertThat(awaited).isEmpty();
  }

  @Test
  void requestInDoubt_isRepeatedAfterAPause_whenAFullTableHasRefusedIt() {
    refuseInDoubt(ProposalResult.Rejected.of(RejectCause.TABLE_BUDGET_FULL, Duration.ofSeconds(1)));
    wire.clear();
    pass(9_000);
    assertThat(wire).isEmpty();

    pass(1_500);
    answer(0, this::apply);

    assertThat(ends.get(0L)).isInstanceOf(ExactlyOnceEnd.Answered.class);
  }

  @Test
  void failedRequestInDoubt_isUnknownAndNotRepeated_atASplit() {
    failInDoubt();

    assertThat(calls.handOver()).isEmpty();
    assertThat(ends).isEqualTo(Map.of(0L, UNKNOWN));
  }

  @Test
  void requestInDoubt_isUnknown_whenTheLaneHasExpired() {
    openWith(1);
    apply(wire.remove(0).entries().get(0));
    pass(1_000);
    logMillis += 2 * TTL_MILLIS;
    submit(1, 60_000);
    serve();
    assertThat(ends).containsEntry(0L, UNKNOWN);
    assertThat(ends.get(1L)).isInstanceOf(ExactlyOnceEnd.Answered.class);
    assertThat(applied).containsExactly(0L, 1L);
  }

  @Test
  void outcomes_areTrueAndInOrder_despiteLostLateAndRefusedCopies() {
    SplittableRandom random = new SplittableRandom(7);
    List<RejectReason> reasons = List.of(RejectReason.values());
    for (int step = 0; step < 20_000; step++) {
      int place = random.nextInt(Math.max(1, wire.size()));
      switch (random.nextInt(wire.isEmpty() ? 2 : 9)) {
        case 0 -> submit(random.nextInt(3), 1 + random.nextInt(3_000));
        case 1 -> pass(random.nextInt(400));
        case 2 ->
            wire.remove(place).entries().stream().limit(random.nextInt(4)).forEach(this::apply);
        case 3 -> answer(place, entry -> refusal(reasons.get(random.nextInt(reasons.size()))));
        default -> answer(place, this::apply);
      }
      if (step % 200 == 0) {
        ((Lane<ExactlyOnceCall>) calls.channel()).renew();
      }
    }
    serve();
    assertThat(applied).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(1_000);
    Set<Long> effects = Set.copyOf(applied);
    ends.values().removeIf(UNKNOWN::equals);
    ends.forEach(
        (number, end) ->
            assertThat(effects.contains(number))
                .as("%s", end)
                .isEqualTo(end instanceof ExactlyOnceEnd.Answered));
  }
}
