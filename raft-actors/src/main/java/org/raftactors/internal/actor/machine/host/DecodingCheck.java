package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.internal.actor.machine.DecodingPace;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

/**
 * Decodes the commands that wait in a replica's state, so that a build which cannot read them says
 * so at its start, and not when they are due. It only reads, runs on leaders and followers, and
 * sends nothing to the replica, which therefore sleeps as usual. Belongs to the {@link
 * StateMachineHost}; nothing is durable.
 *
 * <p>A <i>pass</i> visits all commands in short turns. The first pass begins when the replica has a
 * new state: after a start, a received snapshot, a split or a merge. That state may lag, and a
 * leader with another build may still add commands. So further passes follow while commands are
 * added, after pauses that grow quickly.
 *
 * <p>For each cause of failure it keeps the place of one command, which it decodes again every few
 * seconds. If that command is gone or has become readable, a pass looks for others.
 */
final class DecodingCheck implements BackgroundDuty {

  private static final StepBound TURN = new StepBound("commands in a turn of decoding", 512, 3);
  private static final int MOST_CAUSES = 4;
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
  private static final Duration LONGEST_PAUSE = Duration.ofDays(1);
  private static final int PAUSE_GROWTH = 4;
  private static final Duration REVIEW_PAUSE = Duration.ofSeconds(5);

  /** A first pass that takes longer than this is reported, since its silence proves nothing yet. */
  private static final long BRIEF_NANOS = Duration.ofSeconds(2).toNanos();

  private static final String REMEDY =
      "Stop the deployment, and run code that reads the stored form before these commands are due."
          + " Nothing is lost. A command that cannot be read waits, and holds up the later"
          + " scheduled commands or messages of its pair. If both forms are stored by now, read"
          + " both, as @JsonAlias does for a renamed field. The command `rows KEY` shows what a key"
          + " has stored.";

  /** The commands that fail for one cause, with the first of them as the example. */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Failures(
      StoredCommands source, byte[] place, String example, String cause, long count) {
    Failures plusOne() {
      return new Failures(source, place, example, cause, count + 1);
    }
  }

  private final PartitionId partition;
  private final Codec<?> codec;
  private final DecodingPace pace;
  private final LastingProblems problems;
  private final BiFunction<Duration, Runnable, Cancellable> timers;

  /** Empty while the check is stopped. */
  private List<StoredCommands> sources = List.of();

  // The pass under way: where it continues, and what it has found by the causes without quotes.
  private int source;
  private byte[] place = StoredCommands.start();
  private Map<String, Failures> found = Map.of();

  /** The result of the last complete pass. */
  private Map<String, Failures> known = Map.of();

  /** The beginning of a pass without which nothing is known about some older commands. */
  private @Nullable Long uncheckedSince;

  private boolean hasNews;
  private Duration pause = FIRST_PAUSE;
  private long nextPassAt;

  /** The only planned step; null if the check is idle. */
  private @Nullable Cancellable timer;

  /** A cancelled step may already be in the mailbox, and is known by its number. */
  private long step;

  /** The timers run their steps on the state machine's thread. */
  DecodingCheck(
      PartitionId partition,
      Codec<?> codec,
      DecodingPace pace,
      LastingProblems problems,
      BiFunction<Duration, Runnable, Cancellable> timers) {
    this.partition = partition;
    this.codec = codec;
    this.pace = pace;
    this.problems = problems;
    this.timers = timers;
  }

  /** Begins anew with the commands of a new state. */
  void start(List<StoredCommands> all) {
    stop();
    sources = all;
    pause = FIRST_PAUSE;
    nextPassAt = pace.nanos();
    if (all.stream().anyMatch(each -> !each.after(StoredCommands.start()).isEmpty())) {
      uncheckedSince = pace.nanos();
      beginPass();
      show();
      inTurn(this::decodeSome);
    }
  }

  /** Ends the check and its findings, which must not outlive their state. */
  @Override
  public void stop() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    step++;
    sources = List.of();
    found = Map.of();
    known = Map.of();
    uncheckedSince = null;
    hasNews = false;
    problems.end(this);
  }

  @Override
  public void batchEnded() {
    for (int i = 0; !hasNews && i < sources.size(); i++) {
      hasNews = sources.get(i).takeNews();
    }
    if (hasNews && timer == null) {
      planNext();
    }
  }

  private void planNext() {
    long untilPass = nextPassAt - pace.nanos();
    if (hasNews && untilPass <= 0) {
      beginPass();
      inTurn(this::decodeSome);
    } else if (!known.isEmpty()) {
      after(REVIEW_PAUSE, () -> inTurn(this::review));
    } else if (hasNews) {
      after(Duration.ofNanos(untilPass), this::planNext);
    }
  }

  private void after(Duration delay, Runnable next) {
    long planned = ++step;
    timer =
        timers.apply(
            delay,
            () -> {
              if (planned == step) {
                timer = null;
                next.run();
              }
            });
  }

  /** Runs work in the node's next free turn. The work returns true if a pass is under way. */
  private void inTurn(BooleanSupplier work) {
    after(
        pace.reserve(),
        () -> {
          long began = pace.nanos();
          boolean goesOn = work.getAsBoolean();
          pace.turnTook(pace.nanos() - began);
          show();
          if (goesOn) {
            inTurn(this::decodeSome);
          } else {
            planNext();
          }
        });
  }

  private void beginPass() {
    sources.forEach(StoredCommands::takeNews);
    hasNews = false;
    source = 0;
    place = StoredCommands.start();
    found = new LinkedHashMap<>();
  }

  /** Continues the pass for one turn, and returns false if the pass has ended. */
  private boolean decodeSome() {
    long began = pace.nanos();
    int left = TURN.get();
    while (source < sources.size()) {
      List<StoredCommands.Item> page = sources.get(source).after(place);
      for (StoredCommands.Item item : page) {
        place = item.place();
        failureOf(item).ifPresent(cause -> note(item, cause));
        if (--left == 0 || pace.nanos() - began >= DecodingPace.TURN_NANOS) {
          return true;
        }
      }
      if (page.isEmpty()) {
        source++;
        place = StoredCommands.start();
      }
    }
    known = found;
    found = Map.of();
    uncheckedSince = null;
    nextPassAt = pace.nanos() + pause.toNanos();
    Duration longer = pause.multipliedBy(PAUSE_GROWTH);
    pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
    return false;
  }

  /** Decodes the examples again, and returns true if a pass has begun because one has gone. */
  private boolean review() {
    Map<String, Failures> lasting = new LinkedHashMap<>(known);
    if (!lasting
        .values()
        .removeIf(each -> each.source().at(each.place()).flatMap(this::failureOf).isEmpty())) {
      return false;
    }
    known = lasting;
    uncheckedSince = pace.nanos();
    beginPass();
    return decodeSome();
  }

  private Optional<DecodingFailure> failureOf(StoredCommands.Item item) {
    return DecodingFailure.of(codec, item);
  }

  private void note(StoredCommands.Item item, DecodingFailure cause) {
    String kind = cause.forLog();
    if (found.computeIfPresent(kind, (same, before) -> before.plusOne()) != null
        || found.size() == MOST_CAUSES) {
      return;
    }
    found.put(
        kind,
        new Failures(
            sources.get(source), item.place(), item.description().get(), cause.inFull(), 1));
    if (!known.containsKey(kind)) {
      pace.log
          .about(kind)
          .error(
              "This build cannot read commands that wait in {}, and perhaps in other partitions, so"
                  + " they will not run when they are due. The command 'explain' names their keys."
                  + " Deploy code that reads the stored form. The cause is: {}",
              partition,
              kind);
    }
  }

  private void show() {
    Map<String, Failures> all = new LinkedHashMap<>(found);
    all.putAll(known);
    List<Problem> failures = all.values().stream().map(this::problemOf).toList();
    Long since = uncheckedSince;
    if (failures.isEmpty() && since == null) {
      problems.end(this);
    } else {
      problems.watch(
          this,
          () ->
              failures.isEmpty() && since != null && pace.nanos() - since >= BRIEF_NANOS
                  ? List.of(unchecked())
                  : failures);
    }
  }

  private Problem problemOf(Failures failures) {
    String more =
        failures.count() == 1
            ? ""
            : ", nor %s more of that partition".formatted(failures.count() - 1);
    String text = "cannot read %s in %s%s".formatted(failures.example(), partition, more);
    return Problem.of(Kind.WAITING_COMMANDS_UNREADABLE, text, REMEDY)
        .in(partition)
        .because(failures.cause())
        .withFigure("commands", failures.count());
  }

  private Problem unchecked() {
    return Problem.of(
            Kind.WAITING_COMMANDS_UNCHECKED,
            "has not yet decoded all commands that wait in " + partition,
            "Wait. If you are deploying a changed command, let this end before you upgrade the next"
                + " node.")
        .in(partition);
  }
}
