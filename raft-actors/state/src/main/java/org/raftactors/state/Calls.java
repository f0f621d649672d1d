package org.raftactors.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The handlers that make a state machine's calls to other systems. A command stores a request with
 * {@link Rows#call(Object)}. After the commit, the leader gives the request to the handler for its
 * class, and the command that the handler returns arrives at the calling key, exactly once.
 *
 * <pre>{@code
 * Calls<Command> calls =
 *     Calls.of(Command.class)
 *         .on("charge", Charge.class, (call, it) ->
 *             new Charged(it.invoice(), provider.charge(it.reference(), it.cents())))
 *         .limit(64, Duration.ofSeconds(10))
 *         .onAsync("mail", Mail.class, (call, it) ->
 *             mailer.send(call.id(), it).thenApply(sent -> null));
 * var factory = StateStore.get(system).recording(new Billing(), calls);
 * }</pre>
 *
 * <p><b>A handler can run more than once for one call.</b> Its attempts may overlap, run on
 * different nodes, and begin shortly after the call has ended. So give the other system an
 * idempotency key. {@link Attempt#id()} is the same in all attempts. But after a restore, a command
 * that runs again makes a call with a new id, so protect money with a reference from your business,
 * such as the customer and the billing period.
 *
 * <p>Each kind of call has its own threads and limits, and its keys take turns. So a system that
 * hangs holds up only its own kind, and a customer's endpoint only its own key. Handlers are
 * separate from the state machine, so that {@link MachineTestKit} and {@link DiskSimulation} can
 * run it with others.
 *
 * <p>Instances are immutable and thread-safe. Each method returns a new instance.
 *
 * <p>Each attempt begins with an empty MDC. A leader that hands over lets its attempts go on, and
 * its successor leaves their calls alone for four seconds. A stopping node waits three seconds for
 * its attempts, and then interrupts them, so the next leader repeats them. In a group, that also
 * happens when a replica loses its leadership. If {@code apply} throws at an outcome, the key's
 * calls stall as its messages would.
 *
 * <p>A pending call stores the name of its kind. To rename a kind, keep the old name, with a copy
 * of the request's class, until none of its calls is pending.
 *
 * <p>While calls hang, a leader prefers the retries of the keys that have most recently failed
 * quickly, succeeded or made a call, until two attempts of such a key have been slow. With the
 * default {@link #limit}, a key that is ahead of the hanging ones in one of these signs gets its
 * retry within a minute, however many they are. Other keys take turns with them, and can wait for
 * hours. Let the handler end hopeless calls with an outcome, or cancel them. While log time is
 * ahead of the clocks, {@code cancel-calls --older-than} computes too low an age, so cancel by id
 * then.
 *
 * @param <C> the commands of the state machine
 */
public final class Calls<C> {

  /**
   * Makes one attempt at a call. Many threads run a handler at once. It cannot read rows, so put
   * all that it needs into the request.
   *
   * @param <T> the request
   * @param <O> the outcome, or a stage that gives it
   */
  @FunctionalInterface
  public interface Handler<T, O> {

    /**
     * Calls the other system.
     *
     * <p>Throw if another attempt could help, and return a command for every final answer, even for
     * a refusal. Attempts have no limit, and their pauses grow from 200 ms to about a minute. An
     * attempt also fails if its command names another key, cannot be encoded, or weighs more than
     * 64 KiB as a {@linkplain Rows#send(String, Object) message}.
     *
     * <p>A timeout, the call's deadline and a stop interrupt the handler. Whatever it returns after
     * that is discarded, because the other system may have done the work.
     *
     * @param call the id and the key of the call
     * @param request what was given to {@link Rows#call(Object)}, decoded from its stored bytes
     * @return a command for the calling key, or null to end the call without a command
     * @throws Exception to have the call attempted again
     */
    @Nullable O handle(Attempt call, T request) throws Exception;
  }

  /** Tells a {@link Handler} which call it attempts. */
  public static final class Attempt {

    private final String id;
    private final String key;

    private Attempt(String id, String key) {
      this.id = Objects.requireNonNull(id, "id");
      this.key = Objects.requireNonNull(key, "key");
    }

    /**
     * Makes an attempt for the unit test of a handler.
     *
     * @param id the call's id
     * @param key the calling key
     * @return the attempt
     */
    public static Attempt of(String id, String key) {
      return new Attempt(id, key);
    }

    /**
     * {@return the id that {@link Rows#call(Object)} has returned} It is a random UUID, and is the
     * same in all attempts at this call, on every node.
     */
    public String id() {
      return id;
    }

    /** {@return the key that has made the call, and that gets its outcome} */
    public String key() {
      return key;
    }

    /** Leaves out the key, which may be personal data. */
    @Override
    public String toString() {
      return "Attempt[" + id + "]";
    }
  }

  private static final int LONGEST_KIND = 64;
  private static final int DEFAULT_PLACES = 16;
  private static final int MOST_PLACES = 10_000;
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORTEST_TIME = Duration.ofMillis(1);
  private static final Duration LONGEST_TIME = Duration.ofDays(1);

  private final Class<C> commands;
  private final List<CallKind> kinds;

  private Calls(Class<C> commands, List<CallKind> kinds) {
    this.commands = commands;
    this.kinds = List.copyOf(kinds);
  }

  /**
   * Begins without any handler.
   *
   * @param commands the class or sealed type of the state machine's commands
   * @param <C> the commands
   * @return calls to which {@link #on} and {@link #onAsync} add handlers
   */
  public static <C> Calls<C> of(Class<C> commands) {
    return new Calls<>(requireNoPrimitive(commands, "commands"), List.of());
  }

  /**
   * Adds a kind of call whose handler may block. Its requests have the {@linkplain Codec#of default
   * codec} of their class, and may change between deployments as rows may.
   *
   * @param kind names these calls in storage, metrics and reports, in 1 to 64 characters. Keep it,
   *     and keep its handler, for as long as such calls are pending. They wait while a leader has
   *     no handler for their kind. To rename a kind, keep its old name with a copy of the class
   * @param type the class or sealed type of the requests
   * @param handler runs on a thread of this kind, which is interrupted at the {@linkplain #limit
   *     timeout} or at the call's deadline
   * @param <T> the requests
   * @return these calls and the new kind
   * @throws IllegalArgumentException if the name breaks its rule, or if another kind has this name,
   *     this class, or a subtype or supertype of it
   */
  public <T> Calls<C> on(String kind, Class<T> type, Handler<? super T, ? extends C> handler) {
    return on(kind, type, Codec.of(requireNoPrimitive(type, "type")), handler);
  }

  /**
   * Adds a kind as {@link #on(String, Class, Handler)} does, with a codec for its requests.
   *
   * @param kind names these calls in storage, metrics and reports
   * @param type the class or sealed type of the requests
   * @param codec must read the pending requests of earlier deployments
   * @param handler runs on a thread of this kind, and may block
   * @param <T> the requests
   * @return these calls and the new kind
   */
  public <T> Calls<C> on(
      String kind, Class<T> type, Codec<T> codec, Handler<? super T, ? extends C> handler) {
    Objects.requireNonNull(handler, "handler");
    return add(
        kind,
        type,
        codec,
        (call, request) ->
            CompletableFuture.completedFuture(
                commands.cast(handler.handle(attemptAt(call), type.cast(request)))));
  }

  /**
   * Adds a kind as {@link #on(String, Class, Handler)} does, for a handler that returns a stage. An
   * attempt lasts until its stage completes, and holds no thread meanwhile.
   *
   * <p>Cancelling a stage from {@code thenApply} discards its result, and with many clients does
   * not stop the request. For such a client, return {@link
   * CompletableFuture#minimalCompletionStage}. It cannot be cancelled, so it keeps its place until
   * the request ends. Its late outcome is discarded, too.
   *
   * @param kind names these calls in storage, metrics and reports
   * @param type the class or sealed type of the requests
   * @param handler returns a stage, which gives a command or null, or fails to have the call
   *     attempted again. It is cancelled at the {@linkplain #limit timeout} or at the call's
   *     deadline
   * @param <T> the requests
   * @return these calls and the new kind
   */
  public <T> Calls<C> onAsync(
      String kind,
      Class<T> type,
      Handler<? super T, ? extends CompletionStage<? extends @Nullable C>> handler) {
    return onAsync(kind, type, Codec.of(requireNoPrimitive(type, "type")), handler);
  }

  /**
   * Adds a kind as {@link #onAsync(String, Class, Handler)} does, with a codec for its requests.
   *
   * @param kind names these calls in storage, metrics and reports
   * @param type the class or sealed type of the requests
   * @param codec must read the pending requests of earlier deployments
   * @param handler returns a stage, which gives a command or null
   * @param <T> the requests
   * @return these calls and the new kind
   */
  public <T> Calls<C> onAsync(
      String kind,
      Class<T> type,
      Codec<T> codec,
      Handler<? super T, ? extends CompletionStage<? extends @Nullable C>> handler) {
    Objects.requireNonNull(handler, "handler");
    return add(
        kind,
        type,
        codec,
        (call, request) -> {
          CompletionStage<?> stage = handler.handle(attemptAt(call), type.cast(request));
          if (stage == null) {
            throw new NullPointerException(
                "a handler of onAsync must return a stage, which may give null");
          }
          return stage;
        });
  }

  /**
   * Sets the limits of the kind that was added last. Without this, they are 16 attempts and 30
   * seconds.
   *
   * <p>A key gets a place only while it holds fewer than are free, so it has at most 8 of 16.
   * Retries get at least every fourth start. They include all calls of a key whose last attempt has
   * failed, and calls that have waited on disk. For a retry, only the free places among the three
   * quarters for retries count, so the retries of one key have at most 6 of 16. With at least four
   * places, one is kept for the retries of keys whose last attempt has failed within four seconds.
   * While attempts take longer than that, three kinds of retries go first, each in an eighth of the
   * places, rounded down: those of the keys with the latest quick failures, with the latest
   * successes, and with the newest calls.
   *
   * <p>Once 128 threads of a kind have lost their places and still hang, further ones keep theirs.
   * Once {@code apply} has thrown at 256 outcomes of a kind in a partition, a node starts one
   * attempt a second for all such partitions. Each accepted outcome makes up for one refusal.
   *
   * @param attempts the most attempts of this kind that run at once on each node, from 1 to 10,000.
   *     One key gets at most half of them, rounded up, and retries get three quarters. A large
   *     request counts as several attempts, so that running requests fit a 32nd of the heap
   * @param timeout the time after which an attempt is interrupted or cancelled, and counts as
   *     failed, from 1 ms to a day. An attempt that goes on keeps its place for up to another
   *     minute, and its outcome is discarded. So choose more time than the other system needs
   * @return these calls with the new limits
   * @throws IllegalArgumentException if an argument breaks its rule
   * @throws IllegalStateException if no kind has been added
   */
  public Calls<C> limit(int attempts, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (attempts < 1 || attempts > MOST_PLACES) {
      throw new IllegalArgumentException(
          "attempts = " + attempts + ": must be from 1 to " + MOST_PLACES);
    }
    checkTime("timeout", timeout);
    return withLast("limit", last -> last.withLimit(attempts, timeout));
  }

  /**
   * Bounds the attempts of the kind that was added last, in the whole cluster and with all retries.
   * Calls that exceed the rate wait, and their deadlines still pass.
   *
   * <p>Each node spaces its attempts evenly, at the part of the rate that equals its part of the
   * keys that it leads. Applications with the same kind have equal parts. So in any time t, at most
   * {@code attempts * (t + 100 ms) / period + N} attempts start on N nodes, as long as they know
   * the same rate. A node lends no unused share and saves none. The leader of a sole partition or
   * of a group has the whole rate, and the groups in one actor system share it.
   *
   * <p>A new leader's keys count after four seconds, and a node that has just started waits as long
   * as between two attempts.
   *
   * @param attempts the attempts that may start in a period, at least 1
   * @param period from 1 ms to a day
   * @return these calls with the new rate
   * @throws IllegalArgumentException if an argument breaks its rule
   * @throws IllegalStateException if no kind has been added
   */
  public Calls<C> rate(int attempts, Duration period) {
    Objects.requireNonNull(period, "period");
    if (attempts < 1) {
      throw new IllegalArgumentException("attempts = " + attempts + ": must be at least 1");
    }
    checkTime("period", period);
    return withLast("rate", last -> last.withSpacing((period.toNanos() + attempts - 1) / attempts));
  }

  private static void checkTime(String parameter, Duration time) {
    if (time.compareTo(SHORTEST_TIME) < 0 || time.compareTo(LONGEST_TIME) > 0) {
      throw new IllegalArgumentException(parameter + " = " + time + ": must be from 1 ms to a day");
    }
  }

  private Calls<C> withLast(String method, UnaryOperator<CallKind> change) {
    if (kinds.isEmpty()) {
      throw new IllegalStateException(
          method + " applies to the kind that was added last: call it after on or onAsync");
    }
    List<CallKind> all = new ArrayList<>(kinds);
    all.add(change.apply(all.remove(all.size() - 1)));
    return new Calls<>(commands, all);
  }

  private Calls<C> add(String kind, Class<?> type, Codec<?> codec, CallKind.Handler handler) {
    checkName(Objects.requireNonNull(kind, "kind"));
    requireNoPrimitive(type, "type");
    Objects.requireNonNull(codec, "codec");
    for (CallKind other : kinds) {
      if (other.name().equals(kind)) {
        throw new IllegalArgumentException(
            "kind = "
                + LogText.key(kind)
                + ": each kind needs its own name, but this one is taken");
      } else if (other.type().isAssignableFrom(type) || type.isAssignableFrom(other.type())) {
        throw new IllegalArgumentException(
            ("type = %s: each request must belong to one kind, but the kind %s already takes %s."
                    + " To rename a kind, keep its old name with a copy of the class")
                .formatted(type.getName(), LogText.key(other.name()), other.type().getName()));
      }
    }
    List<CallKind> all = new ArrayList<>(kinds);
    all.add(new CallKind(kind, type, codec, handler, DEFAULT_PLACES, DEFAULT_TIMEOUT));
    return new Calls<>(commands, all);
  }

  private static void checkName(String kind) {
    if (kind.isBlank()
        || kind.length() > LONGEST_KIND
        || kind.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "kind = %s: must have 1 to %s characters, not only spaces, and no control character"
              .formatted(LogText.key(kind), LONGEST_KIND));
    }
  }

  private static <T> Class<T> requireNoPrimitive(Class<T> type, String parameter) {
    if (Objects.requireNonNull(type, parameter).isPrimitive()) {
      throw new IllegalArgumentException(
          parameter + " = " + type + ": must not be primitive. Use its wrapper class");
    }
    return type;
  }

  private static Attempt attemptAt(PendingCall call) {
    return new Attempt(call.id(), call.key());
  }

  List<CallKind> kinds() {
    return kinds;
  }

  @Override
  public String toString() {
    return "Calls" + kinds.stream().map(CallKind::name).toList();
  }
}
