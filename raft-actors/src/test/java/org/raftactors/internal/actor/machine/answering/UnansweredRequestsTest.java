package org.raftactors.internal.actor.machine.answering;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/** Every client gets one answer: from the host, or, for what the host left, from the shell. */
class UnansweredRequestsTest {

  private final UnansweredRequests unanswered = new UnansweredRequests();
  private final List<TestInbox<Object>> inboxes = new ArrayList<>();

  private ApplyBatch batch(long first, int count) {
    List<LogEntry> entries = new ArrayList<>();
    Object[] waiters = new Object[count];
    for (int i = 0; i < count; i++) {
      entries.add(new LogEntry(first + i, 1, 0, EntryKind.COMMAND, Payload.EMPTY));
      waiters[i] = new Propose(Payload.EMPTY, false, inbox().getRef());
    }
    return new ApplyBatch(entries, waiters, 0);
  }

  private TestInbox<Object> inbox() {
    TestInbox<Object> inbox = TestInbox.create();
    inboxes.add(inbox);
    return inbox;
  }

  private void addRead() {
    Read read = new Read(Payload.EMPTY, ReadLevel.LINEARIZABLE, false, inbox().getRef());
    unanswered.progress().reads().add(new ReadQueue.Place(read, 1, 0), 0, 0);
  }

  @Test
  void shell_answersOnlyWhatTheHostHasNot() {
    unanswered.add(batch(1, 2));
    unanswered.add(batch(3, 3));
    unanswered.add(batch(6, 1));
    unanswered.progress().mayAnswer(2);
    unanswered.applied(2);
    unanswered.progress().mayAnswer(4); // in the middle of a batch

    unanswered.abandon(Duration.ZERO);

    assertThat(inboxes.stream().map(TestInbox::hasMessages))
        .containsExactly(false, false, false, false, true, true);
    assertThat(inboxes.get(4).receiveMessage())
        .isEqualTo(new ProposalResult.Unknown<>(UnknownReason.STOPPED));
    unanswered.abandon(Duration.ZERO);
    assertThat(inboxes.get(5).getAllReceived()).hasSize(1);
  }

  @Test
  void restOfABatch_isAnsweredTogether() {
    TestInbox<BatchResults> proposer = TestInbox.create();
    ProposeBatch together =
        new ProposeBatch(7, Collections.nCopies(5, Payload.EMPTY), proposer.getRef());
    List<LogEntry> entries = new ArrayList<>();
    Object[] waiters = new Object[5];
    for (int i = 0; i < 5; i++) {
      entries.add(new LogEntry(1 + i, 1, 0, EntryKind.COMMAND, Payload.EMPTY));
      waiters[i] = new BatchedCommand(together, i, null);
    }
    unanswered.add(new ApplyBatch(entries, waiters, 0));
    unanswered.progress().mayAnswer(2);

    unanswered.abandon(Duration.ZERO);

    ProposalResult<byte[]> unknown = new ProposalResult.Unknown<>(UnknownReason.STOPPED);
    assertThat(proposer.getAllReceived())
        .containsExactly(new BatchResults(7, 2, List.of(unknown, unknown, unknown)));
  }

  @Test
  void unservedReads_areRejected() {
    for (int i = 0; i < 3; i++) {
      addRead();
    }
    unanswered.progress().mayAnswerRead();
    addRead();
    unanswered.progress().mayAnswerRead();

    unanswered.abandon(Duration.ofSeconds(1));

    assertThat(inboxes.stream().map(TestInbox::hasMessages))
        .containsExactly(false, false, true, true);
    assertThat(inboxes.get(3).receiveMessage())
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            r -> assertThat(r.reason()).isEqualTo(RejectReason.UNAVAILABLE));
  }

  /** A call that hung returns long after its replica has ended. */
  @Test
  void host_doesNotAnswerAgain_afterTheShell() {
    unanswered.add(batch(1, 2));
    addRead();
    UnansweredRequests.Progress host = unanswered.progress();
    assertThat(host.mayAnswer(1)).isTrue();

    unanswered.abandon(Duration.ZERO);

    assertThat(host.mayAnswer(2)).isFalse();
    assertThat(host.mayAnswerRead()).isFalse();
    assertThat(inboxes.stream().map(TestInbox::hasMessages)).containsExactly(false, true, true);
  }
}
