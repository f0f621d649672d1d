package org.raftactors.internal.actor.log;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.shared.RestartPolicy;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.commands.archive.CopiedLog;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedEntry;
import org.raftactors.internal.commands.stream.FollowedLog;
import org.raftactors.internal.commands.stream.FollowedOutcomes;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.RangeChanges;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Skipped;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.process.Stages;

/**
 * The applied log of one incarnation, for its readers: the tail comes from memory, and older
 * entries from the journal, beside the replica's work. Keeps nothing. On the shell's thread only.
 */
public final class ReplicaLog implements FollowedLog {
  /** As CBOR, small commands take about twice what they take in the log. */
  private static final int CBOR_GROWTH = 3;

  /** Bound on the names and numbers of one record of a page, as CBOR. */
  private static final int RECORD_BYTES = 112;

  /** The same for a change of the key range. */
  private static final int CHANGE_BYTES = 256;

  /** Election timeouts without news of a leader, after which streams look for another replica. */
  private static final int TIMEOUTS_UNTIL_STALE = 4;

  /** Waiter of a linearizable read that has no query. */
  public record Confirmation(Consumer<Boolean> done) {}

  private final ActorContext<RaftPartition.Command> context;
  private final Incarnation<?, ?, ?> incarnation;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final RaftCore core;
  private final Supplier<DurableState> durable;
  private final Supplier<ExactlyOnceProgress> hosted;
  private final LargeMessages large;

  public ReplicaLog(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      Supplier<DurableState> durable,
      Supplier<ExactlyOnceProgress> hosted) {
    this.context = context;
    this.incarnation = incarnation;
    this.blueprint = incarnation.blueprint();
    this.core = core;
    this.durable = durable;
    this.hosted = hosted;
    this.large = LargeMessages.get(context.getSystem());
  }

  @Override
  public TermRanges terms() {
    return core.log().terms();
  }

  @Override
  public long generationAt(long index) {
    return core.log().fenceAt(index).generation();
  }

  @Override
  public long commitIndex() {
    return core.commitIndex();
  }

  @Override
  public long appliedIndex() {
    return core.appliedIndex();
  }

  @Override
  public boolean isCurrent() {
    long now = blueprint.environment().clock().nanos();
    return core.reads().isStaleFromRest(now)
        || core.reads().stalenessNanos(now) / TIMEOUTS_UNTIL_STALE
            < blueprint.settings().core().electionTimeoutMin();
  }

  @Override
  public long knownAfter() {
    return Math.max(terms().baseIndex(), Math.min(hosted.get().knownAfter(), commitIndex()));
  }

  @Override
  public @Nullable FollowedEntry effectOf(LogEntry entry) {
    Body body = hosted.get().appliedBy(entry);
    if (body == null) {
      return null;
    }
    List<byte[]> commands = new ArrayList<>(body.commands().size());
    List<String> types = new ArrayList<>(body.commands().size());
    for (var command : body.commands()) {
      commands.add(command.toArray());
      types.add(command.type());
    }
    for (Verdict.Direct each :
        body.isEmpty() ? List.<Verdict.Direct>of() : Recorded.directIn(entry)) {
      commands.add(each.message().body());
      types.add("");
    }
    return new FollowedEntry(
        entry.index(),
        entry.term(),
        entry.timestampMillis(),
        types,
        commands,
        generationAt(entry.index()),
        RangeChanges.of(blueprint.spec().partition(), entry),
        Optional.empty());
  }

  @Override
  public void send(FollowLog request, FollowedPage page) {
    long bytes = 0;
    for (FollowedEntry entry : page.entries()) {
      bytes += RECORD_BYTES + (entry.change().isPresent() ? CHANGE_BYTES : 0);
      bytes += entry.outcomes().map(FollowedOutcomes::bytes).orElse(0L);
      for (int i = 0; i < entry.commands().size(); i++) {
        bytes += sizeOf(entry.commands().get(i), entry.types().get(i));
      }
    }
    FollowedPage later = FollowedPage.unavailable(request.number());
    large.answerRead(request.replyTo(), page, bytes, later, later);
  }

  void send(CopyLog request, CopiedLog page) {
    long bytes = RECORD_BYTES + (long) page.configuration().length + page.entries().length;
    large.answerRead(request.replyTo(), page, bytes, CopiedLog.NOT_NOW, CopiedLog.NOT_NOW);
  }

  void send(ReadHistory request, HistoryPage page) {
    HistoryPage later = HistoryPage.refused("has too many large answers on their way");
    large.answerRead(request.replyTo(), page, page.bytes(), later, later);
  }

  Skipped skipped() {
    return hosted.get().skipped();
  }

  /** Runs a reader's work on a thread that may block, and then tells the reader in a later step. */
  void runAside(Runnable work, Consumer<@Nullable Throwable> done) {
    context.pipeToSelf(
        CompletableFuture.runAsync(work, blueprint.limits(context.getSystem()).blocking()),
        (none, failure) ->
            new ShellMessage.LogRead(
                any -> done.accept(Stages.cause(failure)), 0, List.of(), null));
  }

  /** Returns the position of an index of the log, with the configuration in force there. */
  SnapshotBase baseAt(long index) {
    return new SnapshotBase(
        new LogPosition(index, terms().termAt(index)), core.log().configurationAt(index));
  }

  private static int sizeOf(byte[] command, String type) {
    int name = type.isEmpty() ? 0 : 1 + type.getBytes(StandardCharsets.UTF_8).length;
    return Integer.BYTES + command.length + name;
  }

  @Override
  public void confirm(Consumer<Boolean> done) {
    core.reads().read(new Confirmation(done), blueprint.environment().clock().nanos());
  }

  @Override
  public void read(long from, long to, Consumer<List<LogEntry>> found) {
    read(from, to, pageBytes(), found);
  }

  void read(long from, long to, int maxBytes, Consumer<List<LogEntry>> found) {
    List<LogEntry> tail = core.log().entriesInMemory(from, to, maxBytes);
    if (tail.isEmpty()) {
      fetch(new Effect.Fetch(null, from, to, maxBytes), found);
    } else {
      found.accept(tail);
    }
  }

  private void fetch(Effect.Fetch fetch, Consumer<List<LogEntry>> found) {
    long from = fetch.firstIndex();
    context.pipeToSelf(
        incarnation.journalReader().read(fetch, durable.get()),
        (entries, failure) ->
            new ShellMessage.LogRead(found, from, entries == null ? List.of() : entries, failure));
  }

  private int pageBytes() {
    return blueprint.settings().core().maxAppendBytes() / CBOR_GROWTH;
  }

  /**
   * Hands over the entries that were fetched, as far as they are still in the committed log.
   *
   * @throws IllegalStateException if the journal is damaged
   */
  void found(ShellMessage.LogRead read) {
    long from = read.fromIndex();
    List<LogEntry> entries =
        read.entries().stream()
            .takeWhile(entry -> core.log().isCommitted(entry.position()))
            .toList();
    read.reader().accept(entries);
    if (!entries.isEmpty() || from <= terms().baseIndex()) {
      return;
    }
    if (RestartPolicy.reason(read.failure(), blueprint) != null) {
      throw new IllegalStateException(
          blueprint.label() + " cannot read entries from " + from + " back", read.failure());
    }
    incarnation
        .monitor()
        .failures()
        .warn(
            "{}: cannot read entries from {} back from the journal for a reader",
            blueprint.label(),
            from,
            read.failure());
  }
}
