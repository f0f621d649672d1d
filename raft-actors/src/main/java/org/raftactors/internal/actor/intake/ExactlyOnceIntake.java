package org.raftactors.internal.actor.intake;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.RejectCause;
import org.raftactors.Role;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.actor.machine.answering.ProposalAnswers;
import org.raftactors.internal.actor.machine.applying.CommandCheck;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.StoredIds;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Takes exactly-once requests in. A leader looks at each first: what no replica could apply, or
 * what would have no effect, stays out of the log. Belongs to one incarnation; keeps nothing
 * durable.
 */
final class ExactlyOnceIntake {
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final ReplicaMonitor monitor;
  private final RaftCore core;
  private final CoreAnswers answers;
  private final ProposalIntake plain;
  private final TicketCommits commits;
  private final TableAdmission admission;
  private final CommandCheck check;
  private final RecordingMode recording;
  private final IdLifetime lifetime;

  /** Null while no session writes here. */
  private @Nullable TakenNumbers numbers;

  private long numbersUsedAt;
  private boolean takesBatches;

  ExactlyOnceIntake(
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      CoreAnswers answers,
      ProposalIntake plain,
      TicketCommits commits,
      TableAdmission admission,
      RecordingMode recording,
      IdLifetime lifetime) {
    this.lifetime = lifetime;
    this.recording = recording;
    this.blueprint = incarnation.blueprint();
    this.monitor = incarnation.monitor();
    this.core = core;
    this.answers = answers;
    this.plain = plain;
    this.commits = commits;
    this.admission = admission;
    this.check = plain.commandCheck;
  }

  void takeBatches(boolean takes) {
    takesBatches = takes;
  }

  void propose(ProposeExactlyOnce batch, long now) {
    if (plain.isFencedOff(core, batch, batch.id(), batch.generation(), batch.replyTo())) {
      return;
    }
    if (!plain.refusesForSpace(core, batch, now)) {
      Sorting sorting = new Sorting(batch, admission.isFull(now), now);
      for (int place = 0; place < batch.requests().size(); place++) {
        sorting.sort(place);
      }
      sorting.finish();
    }
  }

  /** Goes on with the requests that have waited because of a full budget. */
  void lookedUp(ShellMessage.Known known, long now) {
    TableAdmission.Requests admitted = admission.answered(known, now);
    if (admitted != null && !admitted.places().isEmpty()) {
      Sorting sorting = new Sorting(admitted.batch(), false, now);
      admitted.places().forEach(sorting::sort);
      sorting.finish();
    }
  }

  private boolean refusesBatch(ExactlyOnceEntry entry) {
    boolean refuses = !takesBatches && entry.body().commands().size() > 1;
    if (refuses) {
      monitor
          .failures()
          .error(
              "{} refuses atomic batches: a crash could leave a part of one in the storage of its"
                  + " state machine. If that makes only whole entries durable, return true from"
                  + " StateMachine.supportsAtomicBatches()",
              blueprint.label());
    }
    return refuses;
  }

  /** Forgets the lanes when leadership ends, and when sessions have fallen silent. */
  void stepEnded(long now) {
    TakenNumbers taken = numbers;
    if (taken != null) {
      taken.keepBetween(core.appliedIndex(), core.proposals().lastProposedIndex());
      boolean silent = now - numbersUsedAt > blueprint.settings().core().electionTimeoutMax();
      if (core.role() != Role.LEADER || (silent && taken.isIdle())) {
        numbers = null;
      }
    }
  }

  private TakenNumbers numbers(long now) {
    numbersUsedAt = now;
    if (numbers == null) {
      numbers = new TakenNumbers();
    }
    return numbers;
  }

  /** Sorts the requests of one message into those for the core and those refused here. */
  private final class Sorting {
    private final ProposeExactlyOnce batch;
    private final long now;
    private final List<Proposal> proposals = new ArrayList<>();
    private final ProposalAnswers refusals = new ProposalAnswers();
    private final List<Integer> toLookUp = new ArrayList<>();
    private final boolean budgetIsFull;
    private boolean refusesAll;
    private long bytes;

    Sorting(ProposeExactlyOnce batch, boolean budgetIsFull, long now) {
      this.batch = batch;
      this.budgetIsFull = budgetIsFull;
      this.refusesAll = !core.log().latestFence().admits(batch.generation());
      this.now = now;
    }

    void sort(int place) {
      Payload request = batch.requests().get(place);
      if (check.isTooLarge(request)) {
        refuse(place, Refusal.TOO_LARGE);
      } else if (refusesAll
          || core.proposals()
              .refuses(
                  request.length(), Envelope.isRelayed(request), proposals.size(), bytes, now)) {
        refusesAll = true;
        add(place, request, 0, null); // the core tells why
      } else {
        lookAt(place, request);
      }
    }

    void finish() {
      if (!toLookUp.isEmpty() && admission.canAsk(toLookUp.size())) {
        admission.ask(new TableAdmission.Requests(batch, toLookUp));
      } else {
        toLookUp.forEach(place -> refuse(place, Refusal.OVERLOADED));
      }
      refusals.flush();
      core.proposeAll(proposals, now);
    }

    private void lookAt(int place, Payload request) {
      ExactlyOnceEntry entry = check.readExactlyOnceEntry(request, batch.replyTo());
      if (entry == null || isQuiet(request, entry)) {
        refuse(
            place,
            request.isIntact() ? RejectCause.REQUEST_MALFORMED : RejectCause.COMMAND_DAMAGED,
            Duration.ZERO);
      } else if (refusesBatch(entry)) {
        refuse(place, RejectCause.BATCH_UNSUPPORTED, Duration.ZERO);
      } else if (budgetIsFull && entry instanceof ExactlyOnceEntry.Open) {
        refusals.tell(new ExactlyOnceRequest(batch, place, null), admission.refusal(now));
      } else if (budgetIsFull
          && TableAdmission.mayAdd(entry)
          && !(recording.keepsIdsInRows() && StoredIds.covers(entry))) {
        toLookUp.add(place);
      } else if (entry instanceof ExactlyOnceEntry.Decide decision && decision.commit()) {
        if (!commits.begin(new ExactlyOnceRequest(batch, place, null), decision)) {
          refuse(place, Refusal.OVERLOADED);
        }
      } else if (entry instanceof ExactlyOnceEntry.Numbered numbered && !entry.body().isEmpty()) {
        TakenNumbers taken = numbers(now);
        if (!taken.admits(numbered)) {
          refuse(place, Refusal.OVERLOADED);
        } else if (addIfReadable(place, entry)) {
          taken.took(numbered, core.proposals().lastProposedIndex() + proposals.size());
        }
      } else if (core.proposals().areEvaluated() && StoredIds.covers(entry)) {
        // A retry gets its answer even from a build that cannot read its command.
        addWithLifetime(place, entry, null);
      } else {
        addIfReadable(place, entry);
      }
    }

    /** Only a leader may say how long its partition was quiet. */
    private static boolean isQuiet(Payload request, ExactlyOnceEntry entry) {
      return Envelope.isVersion2(request) && !Envelope.canBeOwned(entry);
    }

    private boolean addIfReadable(int place, ExactlyOnceEntry entry) {
      List<Object> commands = check.decode(entry.body(), batch.replyTo());
      if (commands == null) {
        refuse(place, RejectCause.COMMAND_UNREADABLE, Duration.ZERO);
      } else if (!check.fitsTargets(entry.body(), commands)) {
        refuse(place, RejectCause.WRONG_KEY, Duration.ZERO);
      } else if (!core.proposals().areEvaluated()
          && entry.body().packet() == null
          && commands.stream().anyMatch(each -> check.isHeld(each, entry.position()))) {
        refuse(place, RejectCause.MESSAGES_DIFFER, Duration.ZERO);
      } else {
        followMessages(entry.body().packet());
        addWithLifetime(place, entry, commands);
        return true;
      }
      return false;
    }

    private void followMessages(@Nullable Packet packet) {
      if (packet != null && packet.kind() == Packet.Kind.DELIVER) {
        packet.letters().forEach(letter -> core.clock().followMessage(letter.sentAt()));
      }
    }

    private void addWithLifetime(
        int place, ExactlyOnceEntry entry, @Nullable List<Object> commands) {
      Payload request = batch.requests().get(place);
      if (recording.keepsIdsInRows() && StoredIds.covers(entry)) {
        var once = (ExactlyOnceEntry.Once) entry;
        add(place, lifetime.prolong(request, once), lifetime.millisInRows(once), commands);
      } else {
        lifetime.noteOnHeap(entry);
        add(place, request, entry.keepMillis(), commands);
      }
    }

    private void add(int place, Payload request, long keepMillis, @Nullable List<Object> commands) {
      var waiter = new ExactlyOnceRequest(batch, place, commands);
      long until = batch.endOf(place);
      boolean ends = until != ProposeExactlyOnce.NO_END;
      proposals.add(
          new Proposal(
              request,
              waiter,
              EntryKind.HOSTED,
              batch.generation(),
              ends ? until - keepMillis : Long.MIN_VALUE,
              ends ? until : Long.MAX_VALUE,
              Envelope.isRelayed(request)));
      bytes += request.length();
    }

    private void refuse(int place, RejectCause cause, Duration retryAfter) {
      monitor.rejected(cause.reason(), 1);
      refusals.tell(
          new ExactlyOnceRequest(batch, place, null),
          CoreAnswers.rejected(cause, core.leader(), retryAfter));
    }

    private void refuse(int place, Refusal refusal) {
      monitor.rejected(CoreAnswers.reasonOf(refusal), 1);
      refusals.tell(
          new ExactlyOnceRequest(batch, place, null),
          answers.rejected(refusal, core.leader(), core.proposals().retryAfter()));
    }
  }
}
