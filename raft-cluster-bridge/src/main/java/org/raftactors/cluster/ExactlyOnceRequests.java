package org.raftactors.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.RequestKeys;
import org.raftactors.cluster.internal.client.RequestLimits;
import org.raftactors.cluster.internal.client.ResultDecoding;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;
import org.raftactors.cluster.internal.client.once.Until;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Fingerprints;
import org.raftactors.internal.core.once.HybridClock;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.ResultList;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.tracing.Tracing;
import org.slf4j.LoggerFactory;

/**
 * Turns the requests of sessions, ids, tickets and timers into exactly-once entries, and the
 * answers into outcomes. Arguments are checked and encoded on the calling thread. Used by many
 * threads.
 */
final class ExactlyOnceRequests<C, R> {

  private static final ThrottledLog FLOW_LOG =
      new ThrottledLog(LoggerFactory.getLogger(RaftFlow.class));
  private static final Duration LONGEST_TICKET = Duration.ofDays(365);
  private static final Instant LATEST_TIMER = Instant.parse("9999-12-31T23:59:59Z");

  private final ClientEngine engine;
  private final Tracing tracing;
  private final ClientHost host;

  /** Stamps the tickets of all clients in the process. */
  private final HybridClock clock;

  private final Codecs<C, ?, R> codecs;
  private final ValueCheck check;

  private final Function<? super C, String> typeOf;
  private final ExactlyOnceScope scope;
  private final ExactlyOnceSender withTickets;

  /** Sends request ids and timers, which belong to a key. */
  private final ExactlyOnceSender withIds;

  /** Keeps typed commands outside a session in order. They were promised no session. */
  private final ExactlyOnceSender inOrder;

  ExactlyOnceRequests(
      ClientEngine engine, ClientHost host, Codecs<C, ?, R> codecs, ValueCheck check) {
    this.engine = engine;
    this.tracing = Tracing.get(engine.system());
    this.host = host;
    this.clock = engine.process().shared(HybridClock.class, HybridClock::new);
    this.codecs = codecs;
    this.check = check;

    this.typeOf = command -> "";
    this.scope = ExactlyOnceScope.BY_KEY;
    this.withTickets = engine.sender(false);
    this.withIds = engine.sender(false);
    this.inOrder = engine.sender(true);
  }

  private ExactlyOnceRequests(
      ExactlyOnceRequests<C, R> other, Function<? super C, String> typeOf, ExactlyOnceScope scope) {
    this.scope = scope;
    this.engine = other.engine;
    this.tracing = other.tracing;
    this.host = other.host;
    this.clock = other.clock;
    this.codecs = other.codecs;
    this.check = other.check;

    this.typeOf = typeOf;
    this.withTickets = other.withTickets;
    this.withIds = other.withIds;
    this.inOrder = other.inOrder;
  }

  /** Returns a view that writes type names. */
  ExactlyOnceRequests<C, R> typed(Function<? super C, String> names) {
    return new ExactlyOnceRequests<>(this, names, scope);
  }

  /** Returns a view whose requests all go to one partition. */
  ExactlyOnceRequests<C, R> forPartition(PartitionId partition) {
    return new ExactlyOnceRequests<>(this, typeOf, new ExactlyOnceScope(partition, List.of()));
  }

  /** Returns a view for a batch that needs these keys in its partition. */
  ExactlyOnceRequests<C, R> touching(List<String> keys) {
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a batch needs at least one key");
    }
    return new ExactlyOnceRequests<>(
        this, typeOf, new ExactlyOnceScope(scope.partition(), List.copyOf(keys)));
  }

  Duration deadline() {
    return engine.exactlyOnce().deadline();
  }

  Duration idTimeToLive() {
    return engine.exactlyOnce().idTimeToLive();
  }

  ProcessEnvironment process() {
    return engine.process();
  }

  ExactlyOnceSender newSession() {
    return engine.sender(true);
  }

  CompletionStage<ProposalResult<R>> propose(
      ExactlyOnceSender session, String key, C command, Duration within) {
    return withBody(
        key, command, body -> plain(session, key, body, within, end -> outcome(end, this::result)));
  }

  CompletionStage<ProposalResult<R>> propose(String key, C command, RequestId id, Duration within) {
    return withBody(
        key, command, body -> once(key, body, id, within, end -> outcome(end, this::result)));
  }

  CompletionStage<ProposalResult<List<R>>> proposeAll(
      ExactlyOnceSender session, String key, List<? extends C> commands, Duration within) {
    return withBatch(
        key,
        commands,
        body -> plain(session, key, body, within, end -> outcome(end, this::results)));
  }

  CompletionStage<ProposalResult<List<R>>> proposeAll(
      String key, List<? extends C> commands, RequestId id, Duration within) {
    return withBatch(
        key, commands, body -> once(key, body, id, within, end -> outcome(end, this::results)));
  }

  CompletionStage<ProposalResult<R>> proposeTyped(String key, C command, Duration within) {
    return propose(inOrder, key, command, within);
  }

  /**
   * Proposes a command of a flow. An applied command counts as committed even without its result. A
   * stream that failed at it would fail at each restart, and apply it again once its id expired.
   */
  CompletionStage<ProposalResult<R>> proposeInFlow(
      String key, C command, @Nullable RequestId id, Duration within, Until until) {
    return withBody(
        key,
        command,
        body ->
            id == null
                ? plain(inOrder, key, body, within, this::outcomeInFlow)
                : once(key, body, id, within, id.endOr(until), this::outcomeInFlow));
  }

  /** Returns an id that can be {@linkplain #renew renewed}, which happens without the command. */
  RequestId renewable(String key, C command, RequestId id) {
    try {
      return id.awaitsCommands() ? id.boundTo(Body.of(encoded(key, command, 0))) : id;
    } catch (RequestLimits.Exceeded e) {
      return id; // Its command will be rejected for the same reason.
    }
  }

  /** Lets the time to live of an id begin anew. That applies nothing, and needs no room. */
  CompletionStage<ProposalResult<Done>> renew(String key, RequestId id, Duration within) {
    return once(key, Body.NONE, id, within, end -> outcome(end, answer -> Done.getInstance()));
  }

  /**
   * Renews an id, or {@linkplain Fingerprints#RESERVED reserves} it where that is possible. The
   * result is {@code DONE} if the partition has it with this fingerprint.
   */
  CompletionStage<ProposalResult<Outcome.Kind>> hold(String key, RequestId id, Duration within) {
    return once(
        key,
        Body.NONE,
        id,
        within,
        end ->
            end instanceof ExactlyOnceEnd.Answered answer
                ? new ProposalResult.Committed<>(answer.outcome().kind(), answer.token())
                : outcome(end, answer -> answer.outcome().kind()));
  }

  @SuppressWarnings("NullAway") // RaftFlow documents the result null.
  private ProposalResult<R> outcomeInFlow(ExactlyOnceEnd end) {
    if (!(end instanceof ExactlyOnceEnd.Answered answer)) {
      return outcome(end, this::result);
    } else if (answer.outcome().kind() == Outcome.Kind.LOST) {
      FLOW_LOG.warn(
          "a flow emits null for the lost result of the applied command {}", answer.token());
      return new ProposalResult.Committed<>(null, answer.token());
    }
    return outcome(end, this::resultIfReadable);
  }

  private @Nullable R resultIfReadable(ExactlyOnceEnd.Answered answer) {
    byte[] bytes = Objects.requireNonNull(answer.outcome().result());
    try {
      return decoded(bytes);
    } catch (Exception e) { // Codecs written in Scala throw checked exceptions, too.
      FLOW_LOG.error(
          "a flow emits null for the applied command {}, because it cannot decode the result",
          answer.token(),
          LogText.redact(e));
      return null;
    }
  }

  CompletionStage<ProposalResult<Ticket>> prepare(
      String key, C command, Duration timeToLive, Duration within) {
    if (timeToLive.compareTo(Duration.ofMillis(1)) < 0
        || timeToLive.compareTo(LONGEST_TICKET) > 0) {
      throw new IllegalArgumentException(
          "time to live " + timeToLive + " must be from 1 ms to 365 days");
    }
    return withBody(key, command, body -> prepareEncoded(key, body, timeToLive, within));
  }

  private CompletionStage<ProposalResult<Ticket>> prepareEncoded(
      String key, Body body, Duration timeToLive, Duration within) {
    Id id =
        new Id(
            clock.next(engine.process().currentTimeMillis()),
            engine.process().secureRandom().nextLong());
    long keep = keepMillis(within);
    return send(
        withTickets,
        key,
        body,
        within,
        new Until(),
        at -> new ExactlyOnceEntry.Prepare(at, id, timeToLive.toMillis(), keep, body),
        end -> outcome(end, done -> new Ticket(done.position(), id.high(), id.low())));
  }

  CompletionStage<ProposalResult<TicketOutcome<R>>> decide(
      Ticket ticket, boolean commit, Duration within) {
    ExactlyOnceEntry entry =
        new ExactlyOnceEntry.Decide(
            ticket.position(), new Id(ticket.stamp(), ticket.nonce()), commit, Body.NONE);
    return engine.submit(
        withTickets,
        scope,
        keys -> entry,
        0,
        RaftClient.checked(within),
        end -> outcome(end, answer -> decided(ticket, answer)));
  }

  private TicketOutcome<R> decided(Ticket ticket, ExactlyOnceEnd.Answered answer) {
    if (answer.outcome().kind() == Outcome.Kind.ABSENT) {
      return new TicketOutcome.NotFound<>(); // a made-up stamp must not move the clock
    }
    clock.observe(ticket.stamp());
    return switch (answer.outcome().kind()) {
      case ROLLED_BACK -> new TicketOutcome.RolledBack<>();
      case EXPIRED -> new TicketOutcome.Expired<>();
      default -> new TicketOutcome.Applied<>(result(answer));
    };
  }

  CompletionStage<ProposalResult<Done>> setTimer(
      String key, String name, Instant due, C command, Duration within) {
    if (due.isAfter(LATEST_TIMER)) {
      throw new IllegalArgumentException("due time " + due + " must not be after " + LATEST_TIMER);
    }
    long millis = due.isBefore(Instant.EPOCH) ? 0 : due.plusNanos(999_999).toEpochMilli();
    return withBody(key, command, body -> setEncodedTimer(key, name, millis, body, within));
  }

  private CompletionStage<ProposalResult<Done>> setEncodedTimer(
      String key, String name, long millis, Body body, Duration within) {
    Id timer = RequestId.hash(name);
    Id request = randomId();
    long keep = keepMillis(within);
    return send(
        withIds,
        key,
        body,
        within,
        new Until(),
        at -> new ExactlyOnceEntry.SetTimer(at, timer, request, keep, millis, 0, body),
        end -> outcome(end, done -> Done.getInstance()));
  }

  CompletionStage<ProposalResult<Boolean>> cancelTimer(String key, String name, Duration within) {
    Id timer = RequestId.hash(name);
    Id request = randomId();
    long keep = keepMillis(within);
    return send(
        withIds,
        key,
        Body.NONE,
        within,
        new Until(),
        at -> new ExactlyOnceEntry.CancelTimer(at, timer, request, keep),
        end -> outcome(end, answer -> answer.outcome().kind() == Outcome.Kind.DONE));
  }

  private Id randomId() {
    return new Id(
        engine.process().secureRandom().nextLong(), engine.process().secureRandom().nextLong());
  }

  /** An id must last until the end of its call, which lies a little after the deadline. */
  private long keepMillis(Duration within) {
    return Math.max(
        engine.exactlyOnce().idTimeToLive().toMillis(), 2 * RaftClient.checked(within).toMillis());
  }

  private <T> CompletionStage<T> plain(
      ExactlyOnceSender session,
      String key,
      Body body,
      Duration within,
      Function<ExactlyOnceEnd, T> decoder) {
    return send(
        session,
        key,
        body,
        within,
        new Until(),
        at -> new ExactlyOnceEntry.Plain(at, body),
        decoder);
  }

  private <T> CompletionStage<T> once(
      String key, Body body, RequestId id, Duration within, Function<ExactlyOnceEnd, T> decoder) {
    Until own = new Until();
    return once(key, body, id, within, body.isEmpty() ? own : id.endOr(own), decoder);
  }

  private <T> CompletionStage<T> once(
      String key,
      Body body,
      RequestId id,
      Duration within,
      Until until,
      Function<ExactlyOnceEnd, T> decoder) {
    long keep = keepMillis(within);
    long fingerprint = id.boundTo(body).fingerprint(body.list());
    return send(
        withIds,
        key,
        body,
        within,
        until,
        at -> new ExactlyOnceEntry.Once(at, id.id(), fingerprint, keep, body),
        decoder);
  }

  private <T> CompletionStage<T> send(
      ExactlyOnceSender sender,
      String key,
      Body body,
      Duration within,
      Until until,
      LongFunction<ExactlyOnceEntry> entry,
      Function<ExactlyOnceEnd, T> decoder) {
    Objects.requireNonNull(key, "key");
    long sum = 0;
    for (Command command : body.commands()) {
      sum += command.length() + command.type().length() + (body.list() ? Integer.BYTES : 0);
    }
    int bytes = (int) Math.min(sum, Integer.MAX_VALUE);
    ExactlyOnceScope owned = sender == withIds ? scope.ownedBy(RequestId.hash(key)) : scope;
    boolean isRenewal = body.isEmpty() && entry.apply(0) instanceof ExactlyOnceEntry.Once;
    return (isRenewal ? engine.internal() : engine)
        .submit(
            sender,
            owned,
            keys -> entry.apply(keys.position(key)),
            bytes,
            RaftClient.checked(within),
            until,
            decoder);
  }

  /** Encodes a command for a request, unless its key or its size rejects it. */
  private <T> CompletionStage<ProposalResult<T>> withBody(
      String key, C command, Function<Body, CompletionStage<ProposalResult<T>>> request) {
    try {
      Command encoded = encoded(key, command, 0);
      return traced(command, trace -> request.apply(Body.of(encoded.traced(trace))));
    } catch (RequestLimits.Exceeded e) {
      return engine.rejectWrite(scope.partition(), key, e);
    }
  }

  /** The same for a batch, whose encoding ends at the first command that does not fit. */
  private <T> CompletionStage<ProposalResult<T>> withBatch(
      String key,
      List<? extends C> commands,
      Function<Body, CompletionStage<ProposalResult<T>>> request) {
    List<Command> all = new ArrayList<>(commands.size());
    int bytes = 0;
    try {
      scope.keys().forEach(each -> RequestLimits.checkKey(check, each));
      for (C command : commands) {
        Command next = encoded(key, command, bytes);
        bytes += next.length();
        all.add(next);
      }
    } catch (RequestLimits.Exceeded e) {
      return engine.rejectWrite(scope.partition(), key, e);
    }
    return traced(
        commands.isEmpty() ? null : commands.get(0),
        trace -> {
          all.replaceAll(each -> each.traced(trace));
          return request.apply(Body.listOf(all));
        });
  }

  private <T> CompletionStage<T> traced(
      @Nullable C command, Function<@Nullable Trace, CompletionStage<T>> request) {
    Tracing.Span span = tracing.request(command);
    try {
      return span.endWith(request.apply(span.trace()));
    } catch (RuntimeException e) {
      span.end(e);
      throw e;
    }
  }

  private Command encoded(String key, C command, int bytesBefore) {
    return tracing.withClassLoader(() -> encode(key, command, bytesBefore));
  }

  private Command encode(String key, C command, int bytesBefore) {
    RequestKeys.checkCommand(codecs, command, Objects.requireNonNull(key, "key"), scope.keys());
    RequestLimits.checkKey(check, key);
    String type = typeOf.apply(command);
    byte[] bytes =
        RequestLimits.encodeCommand(
            check, codecs.command(), command, bytesBefore, engine.maxRequestBytes());
    host.check(command, bytes);
    return Command.of(type, bytes);
  }

  private static <V> ProposalResult<V> outcome(
      ExactlyOnceEnd end, Function<ExactlyOnceEnd.Answered, V> value) {
    if (end instanceof ExactlyOnceEnd.Answered answer) {
      return switch (answer.outcome().kind()) {
        case LOST -> new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
        case MISMATCH -> throw new RequestIdReusedException(answer.outcome().index());
        default -> new ProposalResult.Committed<>(value.apply(answer), answer.token());
      };
    } else if (end instanceof ExactlyOnceEnd.Unanswered unanswered) {
      return ResultDecoding.withoutResult(unanswered.result());
    }
    var apart = (ExactlyOnceEnd.Apart) end;
    throw new KeysApartException(apart.first(), apart.other());
  }

  private R result(ExactlyOnceEnd.Answered answer) {
    return decoded(Objects.requireNonNull(answer.outcome().result()));
  }

  private List<R> results(ExactlyOnceEnd.Answered answer) {
    return ResultList.decode(Objects.requireNonNull(answer.outcome().result())).stream()
        .map(this::decoded)
        .toList();
  }

  private R decoded(byte[] bytes) {
    return CodecCalls.decode(codecs.result(), bytes);
  }
}
