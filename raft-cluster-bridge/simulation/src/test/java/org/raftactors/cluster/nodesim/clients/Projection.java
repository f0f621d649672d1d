package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.LogCompactedException;
import org.raftactors.LogEvent;
import org.raftactors.PartitionGoneException;
import org.raftactors.RangeChange;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.mail.Mailroom;
import org.raftactors.cluster.nodesim.money.Bank;

/**
 * Keeps a copy of the partition of one key up to date from a stream, as without-recording.md
 * describes. It reads the state, streams from the token of that read, and resumes through another
 * node when its node is gone. Each streamed command must give the copy the value that it gave the
 * state machines, so a command that is skipped, doubled or lost later fails the run.
 */
final class Projection {

  private static final Duration LOOK_EVERY = Duration.ofMillis(500);

  /** One try to read and stream through a node. What an abandoned try delivers is ignored. */
  private final class Attempt {
    private final Caller at;
    private final SharedKillSwitch end = KillSwitches.shared("projection");

    Attempt(Caller at) {
      this.at = at;
    }

    boolean isCurrent() {
      return attempt == this;
    }
  }

  private final Calls calls;
  private final PartitionReads reads;
  private final String key;
  private final Map<String, String> values = new TreeMap<>();
  private @Nullable Token token;
  private @Nullable Attempt attempt;
  private boolean finishing;

  Projection(Calls calls, PartitionReads reads, String key) {
    this.calls = calls;
    this.reads = reads;
    this.key = key;
    calls.world.every(LOOK_EVERY, this::look);
  }

  /** Demands that the copy catches up. The cluster must have healed, and writes must have ended. */
  void finish() {
    finishing = true;
    if (!calls.await(this::hasCaughtUp, Progress.PATIENCE)) {
      calls.world.fail("progress", this + " does not catch up, although everything has healed");
    }
  }

  private boolean hasCaughtUp() {
    return token != null
        && values.keySet().stream().allMatch(k -> values.get(k).equals(calls.chronicle.value(k)));
  }

  private void look() {
    boolean moves = !finishing && calls.random.nextInt(40) == 0;
    if (attempt != null && (moves || !attempt.at.process().isAlive())) {
      abandon();
    }
    Caller at = attempt == null ? calls.anyCaller() : null;
    if (at != null) {
      attempt = new Attempt(at);
      if (token == null) {
        rebuild(attempt);
      } else {
        follow(attempt, token);
      }
    }
  }

  private void abandon() {
    Attempt old = attempt;
    attempt = null;
    old.at.process().execute(old.end::shutdown);
  }

  private void rebuild(Attempt mine) {
    calls.judge(
        reads.read(mine.at, key, ReadLevel.LINEARIZABLE),
        state -> {
          if (mine.isCurrent() && state.isPresent()) {
            values.clear();
            values.putAll(state.get().values());
            token = state.get().token();
            follow(mine, token);
          } else if (mine.isCurrent()) {
            abandon();
          }
        });
  }

  private void follow(Attempt mine, Token after) {
    Caller at = mine.at;
    at.process()
        .execute(
            () -> {
              if (at.isStopping()) {
                return; // The actor system may already refuse new streams.
              }
              var unused =
                  at.streams(key)
                      .eventsAfter(after)
                      .via(mine.end.flow())
                      .runForeach(event -> take(mine, event), at.system())
                      .whenCompleteAsync((done, e) -> ended(mine, Calls.causeOf(e)), at.process());
            });
  }

  private void take(Attempt mine, LogEvent<String> event) {
    if (!mine.isCurrent()) {
      return;
    }
    if (event.token().index() <= token.index()) {
      calls.world.fail("exactly once", this + " goes back to " + event);
    }
    token = event.token();
    if (event instanceof Committed<String> entry) {
      entry.commands().forEach(command -> apply(entry, command));
    } else if (event instanceof LogEvent.RangeChanged<String> changed) {
      RangeChange change = changed.change();
      calls.world.count("streamed " + change.kind());
      if (change.kind() == RangeChange.Kind.SPLIT) {
        values.keySet().removeIf(change.keys().orElseThrow()::contains);
      } else if (change.kind() == RangeChange.Kind.ABSORBED) {
        token = null;
        abandon();
      }
    }
  }

  private void apply(Committed<String> element, String command) {
    calls.world.count("streamed command");
    if (Bank.has(command)) {
      calls.chronicle.money().streamed(element.token().index(), command);
      return;
    } else if (Mailroom.has(command)) {
      return;
    }
    String[] words = command.split(" ", 2);
    String value = values.computeIfPresent(words[0], (k, old) -> Ledger.append(old, words[1]));
    String result = calls.chronicle.resultOf(words[1]);
    if (value == null || !value.equals(result)) {
      calls.world.fail(
          "exactly once",
          "%s makes [%s] of %s, which gave [%s]".formatted(this, value, command, result));
    } else if (!element.timestamp().equals(calls.chronicle.timeOf(words[1]))) {
      calls.world.fail(
          "durability", this + " has another time than the state machines: " + element);
    }
  }

  /**
   * Accepts the failures of {@code RaftStreams}, and any failure while the own actor system ends.
   */
  private void ended(Attempt mine, @Nullable Throwable failure) {
    if (!mine.isCurrent()) {
      return;
    }
    calls.world.count(
        "stream ended by " + (failure == null ? null : failure.getClass().getSimpleName()));
    if (failure instanceof LogCompactedException
        || failure instanceof PartitionGoneException
        || (failure instanceof IllegalArgumentException && !isListedAt(mine.at))) {
      token = null;
    } else if (failure == null || !mine.at.isStopping()) {
      calls.world.fail("answers", this + " through " + mine.at.process() + " ends with " + failure);
    }
    abandon();
  }

  private boolean isListedAt(Caller at) {
    return at.partitions().stream().anyMatch(partition -> partition.id().equals(token.partition()));
  }

  @Override
  public String toString() {
    return "the stream for " + key + " at " + token;
  }
}
