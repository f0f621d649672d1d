package org.raftactors.internal.actor.intake;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.actor.machine.answering.ProposalAnswers;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Keeps new request ids, tickets, timers and sessions out of a leader's log while the {@link
 * TableBudget} of any replica's node is full. Only the host can tell a new request from a retry, so
 * such requests wait here for its answer. Belongs to the shell; nothing is durable.
 */
final class TableAdmission {
  private static final int MAX_WAITING = 8_192;

  /** There is room again when something expires, which the leader cannot foretell. */
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** Some requests of one message, by their places in it. */
  record Requests(ProposeExactlyOnce batch, List<Integer> places) {}

  private final String label;
  private final RaftCore core;
  private final Peers peers;
  private final ActorRef<HostMessage> host;
  private final ThrottledLog log;
  private final TableBudget budget;
  private final UnansweredRequests.Progress progress;
  private final Map<Long, Requests> asked = new LinkedHashMap<>();
  private long lastNumber;
  private int waiting;

  TableAdmission(
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      Peers peers,
      TableBudget budget,
      UnansweredRequests.Progress progress) {
    this.label = incarnation.blueprint().label();
    this.core = core;
    this.peers = peers;
    this.host = incarnation.host();
    this.log = incarnation.monitor().failures();
    this.budget = budget;
    this.progress = progress;
    peers.reportFullTablesBy(this::isFullHere);
  }

  private boolean isFullHere() {
    return budget.isFullFor(progress.hosted().usage());
  }

  /** Tells whether the node of this replica, or of one of its followers, has no room. */
  boolean isFull(long now) {
    return isFullHere() || peers.hasFullTables(now);
  }

  /** Tells whether a request adds to the table, unless the table knows it. */
  static boolean mayAdd(ExactlyOnceEntry entry) {
    return entry instanceof ExactlyOnceEntry.CancelTimer
        || (!entry.body().isEmpty()
            && (Envelope.canBeOwned(entry) || entry instanceof ExactlyOnceEntry.Prepare));
  }

  /**
   * Tells whether so many more requests can be looked up. The table of a new leader may still lack
   * requests that the former leader has acknowledged.
   */
  boolean canAsk(int more) {
    return waiting + more <= MAX_WAITING && core.status().leaderPublished();
  }

  /** Asks the host which of the requests it knows. */
  void ask(Requests requests) {
    List<Envelope> read =
        requests.places().stream()
            .map(place -> Envelope.decode(requests.batch().requests().get(place)))
            .toList();
    asked.put(++lastNumber, requests);
    waiting += read.size();
    host.tell(new HostMessage.FindKnown(lastNumber, read));
  }

  /**
   * Refuses the requests that the table does not know, and returns the others; null if all were
   * refused before.
   */
  @Nullable Requests answered(ShellMessage.Known answer, long now) {
    Requests requests = asked.remove(answer.number());
    if (requests == null) {
      return null;
    }
    List<Boolean> known = answer.known();
    waiting -= known.size();
    List<Integer> admitted = new ArrayList<>();
    ProposalAnswers refusals = new ProposalAnswers();
    for (int i = 0; i < known.size(); i++) {
      int place = requests.places().get(i);
      if (known.get(i)) {
        admitted.add(place);
      } else {
        refusals.tell(new ExactlyOnceRequest(requests.batch(), place, null), refusal(now));
      }
    }
    refusals.flush();
    return new Requests(requests.batch(), admitted);
  }

  /** Counts the refusal of a new request, and returns the answer to it. */
  ProposalResult<byte[]> refusal(long now) {
    budget.refused();
    boolean elsewhere = !isFullHere() && peers.hasFullTables(now);
    if (elsewhere) {
      core.wake(WakeCause.REQUEST, now); // only a follower that is awake reports that it has room
    }
    log.warn(
        "{} refuses new request ids, tickets, timers and sessions, because {} has used up {}."
            + " Raise that setting or the heap, or shorten id-time-to-live. With"
            + " StateStore.recording, the ids of commands need no heap and are not refused",
        label,
        elsewhere ? "the node of a follower" : "this node",
        TableBudget.SETTING);
    return CoreAnswers.rejected(RejectCause.TABLE_BUDGET_FULL, core.leader(), RETRY_AFTER);
  }

  boolean areWaiting() {
    return waiting > 0;
  }

  /** Refuses all requests that wait: none of them is in the log. */
  void refuse(ProposalResult<byte[]> rejection) {
    ProposalAnswers refusals = new ProposalAnswers();
    for (Requests requests : asked.values()) {
      for (int place : requests.places()) {
        refusals.tell(new ExactlyOnceRequest(requests.batch(), place, null), rejection);
      }
    }
    asked.clear();
    waiting = 0;
    refusals.flush();
  }
}
