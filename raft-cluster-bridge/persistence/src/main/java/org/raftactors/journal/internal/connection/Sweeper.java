package org.raftactors.journal.internal.connection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/**
 * The leader work that removes what other processes have left in a partition: the hidden rows of
 * deletions, and the parts of abandoned saves. It has one request in flight, and retries after any
 * failure. Its work follows from the rows, so the next leader goes on after a crash, a split, a
 * merge or a restore. Two sweepers of one partition do no harm.
 */
final class Sweeper {

  /** The pause between two looks, and the deadline of each request. */
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private interface Step
      extends Runnable, DeadLetterSuppression, NoSerializationVerificationNeeded {}

  private final ActorContext<Step> context;
  private final TimerScheduler<Step> timers;
  private final PartitionId partition;
  private final JournalCluster cluster;
  private final Set<Integer> touchedSlices;
  private final JournalSetup setup;
  private final Map<Command.DropSave, Long> savesSeenAt = new HashMap<>();
  // The slices of the last look, if that look has found nothing to do.
  private BitSet tidy = new BitSet();

  private Sweeper(
      ActorContext<Step> context,
      TimerScheduler<Step> timers,
      PartitionId partition,
      JournalCluster cluster,
      Set<Integer> touchedSlices) {
    this.context = context;
    this.timers = timers;
    this.partition = partition;
    this.cluster = cluster;
    this.touchedSlices = touchedSlices;
    this.setup = JournalSetup.of(context.getSystem());
  }

  static Behavior<?> create(
      PartitionId partition, JournalCluster cluster, Set<Integer> touchedSlices) {
    return Behaviors.<Step>setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  new Sweeper(context, timers, partition, cluster, touchedSlices).look();
                  return Behaviors.receiveMessage(
                      step -> {
                        step.run();
                        return Behaviors.same();
                      });
                }));
  }

  private void pause() {
    timers.startSingleTimer(partition, this::look, INTERVAL);
  }

  private void look() {
    BitSet slices = new BitSet();
    cluster.owners().stream()
        .filter(owner -> owner.partition().equals(partition))
        .forEach(owner -> slices.or(owner.slices()));
    boolean isTouched = touchedSlices.removeIf(slices::get);
    if (slices.isEmpty() || (slices.equals(tidy) && !isTouched && abandonedSaves().isEmpty())) {
      pause();
      return;
    }
    tidy = new BitSet();
    context.pipeToSelf(
        cluster.read(new Query.FindLeftovers(slices), ReadLevel.LINEARIZABLE, INTERVAL),
        (result, failure) ->
            result instanceof ReadResult.Answered<Answer> answered
                    && answered.result() instanceof Answer.Leftovers found
                ? () -> onFound(slices, found)
                : this::pause);
  }

  private void onFound(BitSet slices, Answer.Leftovers found) {
    savesSeenAt.keySet().retainAll(found.saves());
    found.saves().forEach(save -> savesSeenAt.putIfAbsent(save, setup.nanoTime()));
    List<Command> commands = new ArrayList<>(abandonedSaves());
    found.hidden().forEach(id -> commands.add(new Command.Sweep(id, Command.Sweep.STEP.get())));
    if (commands.isEmpty()) {
      tidy = slices;
      pause();
      return;
    }
    CompletionStage<Boolean> sent = completedStage(true);
    for (Command command : commands) {
      sent = sent.thenCompose(goesOn -> goesOn ? send(command) : completedStage(false));
    }
    context.pipeToSelf(sent, (all, failure) -> failure == null && all ? this::look : this::pause);
  }

  private CompletionStage<Boolean> send(Command command) {
    return cluster.propose(command, INTERVAL).thenApply(ProposalResult.Committed.class::isInstance);
  }

  private List<Command.DropSave> abandonedSaves() {
    return savesSeenAt.entrySet().stream()
        .filter(seen -> setup.nanoTime() - seen.getValue() >= setup.longestSave().toNanos())
        .map(Map.Entry::getKey)
        .toList();
  }
}
