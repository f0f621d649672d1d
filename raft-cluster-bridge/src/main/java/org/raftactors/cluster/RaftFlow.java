package org.raftactors.cluster;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.FlowWithContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.cluster.internal.client.HeldIds;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.TestClock;

/**
 * Makes Pekko Streams flows that propose commands with back-pressure. A flow emits the outcome of
 * each command in the order of its input. The client's codecs must {@linkplain Codecs#withKeys name
 * the keys}.
 *
 * <pre>{@code
 * deposits.via(RaftFlow.of(client).commands()).runWith(Sink.ignore(), system);
 * }</pre>
 *
 * <p><b>Order.</b> The commands of a key are applied once each, in their order, and without a gap.
 * A command is sent only when the command before it for that key is committed, so one key gets one
 * command for each round trip. Commands for different keys are in flight together. The flow retries
 * a command across changes of the leader, splits and overload, and slows its source meanwhile.
 * While the cluster has no room for another request id or session, the flow waits without a
 * deadline.
 *
 * <p><b>Lost results.</b> A command that is known to be applied never fails the stream. If its
 * result is no longer kept, or cannot be encoded or decoded, its outcome has the result {@code
 * null}.
 *
 * <p><b>Failure.</b> The stream fails with a {@link ProposalFailedException} at the first command
 * that is rejected for good, or is not known to be committed by its deadline. An exception of the
 * command codec or a key function fails it in the same way. The outcomes of all earlier commands
 * are emitted first, and no later command for that key is sent. Later commands for other keys may
 * have been applied, so a stream that resumes from its last outcome needs {@link #commandsWithIds}.
 *
 * <p>If the source fails or a later stage cancels, the flow stops at once. The commands that it
 * holds then get no outcome, although they may be applied.
 *
 * <p>A flow with ids renews no id while its process is paused, and may then apply unacknowledged
 * commands again. So choose an {@code id-time-to-live} above twice your longest pause. A stream
 * that fails at each restart renews only the ids that its source delivers within a second of the
 * failure, so remove the cause within half of that time. Neither limit applies if the state machine
 * skips old offsets itself.
 *
 * @param <C> commands
 * @param <R> results
 */
public final class RaftFlow<C, R> {

  private static final int DEFAULT_IN_FLIGHT = 256;

  /** Held ids do not expire, so a flow that filled a table with them would wait for itself. */
  private static final int MOST_HELD_IDS = 4_096;

  /** A flow that fails at each restart must still take the later commands, to renew their ids. */
  private static final long READS_ON_NANOS = Duration.ofSeconds(1).toNanos();

  private final RaftClient<C, ?, R> client;
  private final int maxInFlight;
  private final Duration within;

  private RaftFlow(RaftClient<C, ?, R> client, int maxInFlight, Duration within) {
    this.client = client;
    this.maxInFlight = maxInFlight;
    this.within = within;
  }

  /**
   * Begins with 256 commands in flight, and the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param client proposes the commands
   * @param <C> commands
   * @param <R> results
   * @return a maker of flows, which can be used any number of times
   * @throws IllegalArgumentException if the client's codecs do not name the keys of commands
   */
  public static <C, R> RaftFlow<C, R> of(RaftClient<C, ?, R> client) {
    client.keys().requireForCommands();
    return new RaftFlow<>(client, DEFAULT_IN_FLIGHT, client.hosted().deadline());
  }

  /**
   * {@return the same with another bound}
   *
   * @param commands the most commands that a stream has taken and not yet emitted; at least 1. A
   *     flow with ids takes 4,096 at most
   */
  public RaftFlow<C, R> withMaxInFlight(int commands) {
    if (commands < 1) {
      throw new IllegalArgumentException("maxInFlight = " + commands + ": must be at least 1");
    }
    return new RaftFlow<>(client, commands, within);
  }

  /**
   * {@return the same with another deadline}
   *
   * @param deadline how long a command is retried from its first attempt on: more than zero; a day
   *     at most counts
   */
  public RaftFlow<C, R> withDeadline(Duration deadline) {
    return new RaftFlow<>(client, maxInFlight, RaftClient.checked(deadline));
  }

  /** {@return a flow from commands to their outcomes} */
  public Flow<C, Committed<R>, NotUsed> commands() {
    return Flow.<C>create()
        .map(command -> Pair.create(command, NotUsed.getInstance()))
        .via(this.<NotUsed>pairs(null))
        .map(Pair::first);
  }

  /**
   * {@return a flow that passes the context of each command on with its outcome}
   *
   * @param <X> contexts, such as the offsets of a message queue
   */
  public <X> FlowWithContext<C, X, Committed<R>, X, NotUsed> commandsWithContext() {
    return FlowWithContext.fromPairs(this.<X>pairs(null));
  }

  /**
   * {@return a flow with contexts that gives each command a request id} A command that an earlier
   * stream has applied is not applied again, and gets its first result if that is still kept.
   *
   * <p>The flow renews the ids of the commands that it holds, however long it waits for room or for
   * demand. Unless this client is paused or cut off from the partition, an id therefore lasts for
   * at least half of {@code raft-actors.node.client.exactly-once.id-time-to-live} after its command
   * is emitted or the stream ends. The flow logs a warning when it has held an id for about half of
   * its time to live without a renewal. Each restart that reaches a command renews its id. After a
   * command has failed, the flow therefore reads its source for another second before it fails, and
   * sends none of those commands.
   *
   * <p>Without recording, the room for ids limits the lasting rate. With the defaults, a partition
   * takes about 430 commands a second, and so does a whole node for each 256 MiB of its heap. The
   * ids that flows hold do not expire, so keep the sum of {@link #withMaxInFlight} over all flows
   * with ids well below that room, which is about 250,000 ids.
   *
   * @param idOf gives the same id whenever an element is read from its source again
   * @param <X> contexts, such as the offsets of a message queue
   */
  public <X> FlowWithContext<C, X, Committed<R>, X, NotUsed> commandsWithIds(
      BiFunction<? super C, ? super X, RequestId> idOf) {
    return FlowWithContext.fromPairs(this.<X>pairs(Objects.requireNonNull(idOf, "idOf")));
  }

  private <X> Flow<Pair<C, X>, Pair<Committed<R>, X>, NotUsed> pairs(
      @Nullable BiFunction<? super C, ? super X, RequestId> idOf) {
    return Flow.fromMaterializer((materializer, attributes) -> this.<X>run(materializer, idOf))
        .mapMaterializedValue(any -> NotUsed.getInstance());
  }

  private <X> Flow<Pair<C, X>, Pair<Committed<R>, X>, NotUsed> run(
      Materializer materializer, @Nullable BiFunction<? super C, ? super X, RequestId> idOf) {
    BiConsumer<Duration, Runnable> scheduler =
        (pause, task) ->
            TestClock.inRealTime(
                materializer.system(), pause, task, materializer.executionContext());
    var process = client.hosted().process();
    OrderedProposals<R> proposals =
        new OrderedProposals<>(within, idOf != null, process::nanoTime, scheduler);
    HeldIds ids = new HeldIds(client.hosted().idTimeToLive(), scheduler);
    return Flow.<Pair<C, X>>create()
        .mapAsync(
            idOf == null ? maxInFlight : Math.min(maxInFlight, MOST_HELD_IDS),
            pair -> propose(proposals, ids, pair, idOf))
        .map(
            outcome -> {
              var emitted = outcome.get(); // A failure releases no id.
              ids.releaseOldest();
              return emitted;
            })
        .watchTermination(
            (none, ended) -> {
              var unused =
                  Stages.plain(ended)
                      .whenComplete(
                          (done, failure) -> {
                            proposals.stop();
                            ids.stop();
                          });
              return none;
            })
        // A stream that resumed after a failure would skip a command of its key.
        .addAttributes(ActorAttributes.withSupervisionStrategy(error -> Supervision.stop()));
  }

  /** The stage never fails, since mapAsync would then drop the outcomes of earlier commands. */
  private <X> CompletionStage<Supplier<Pair<Committed<R>, X>>> propose(
      OrderedProposals<R> proposals,
      HeldIds ids,
      Pair<C, X> pair,
      @Nullable BiFunction<? super C, ? super X, RequestId> idOf) {
    C command = pair.first();
    return CompletableFuture.completedFuture(command)
        .thenCompose(
            any -> {
              String key = client.keys().ofCommand(command);
              RequestId id =
                  idOf == null
                      ? null
                      : Objects.requireNonNull(idOf.apply(command, pair.second()), "request id");
              if (id != null) {
                RequestId held = client.hosted().renewable(key, command, id);
                ids.hold(left -> client.hosted().renew(key, held, left));
              }
              return proposals.propose(
                  key,
                  command,
                  (left, until) -> client.hosted().proposeInFlow(key, command, id, left, until));
            })
        .exceptionallyCompose(
            failure -> {
              proposals.takeNoMore();
              var pause = client.hosted().process().timer(idOf == null ? 0 : READS_ON_NANOS);
              return pause.thenCompose(over -> CompletableFuture.failedFuture(failure));
            })
        .handle(
            (committed, failure) ->
                () -> {
                  if (failure != null) {
                    throw Stages.cause(failure) instanceof RuntimeException unchecked
                        ? unchecked
                        : new IllegalStateException("the command was not proposed", failure);
                  }
                  return Pair.create(committed, pair.second());
                });
  }
}
