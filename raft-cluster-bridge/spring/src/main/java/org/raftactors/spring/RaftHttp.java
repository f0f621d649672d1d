package org.raftactors.spring;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.WebRequest;

/**
 * Answers the current request of Spring MVC through a client. A controller returns the stages of
 * these methods, and {@link WebCallers} describes their statuses, deadlines and limits.
 *
 * <p>A request gets a status below 400, other than 202, only if all writes that it has begun here
 * are committed. If its controller claims success earlier or regardless, the caller gets 500. That
 * check does not cover reads, the {@code RaftClient}, or a response whose body was opened before
 * the write. A functional route must copy the reply's status itself. A {@code ProposalResult} or
 * {@code ReadResult} that a controller returns gets the usual statuses, too.
 *
 * <p>An id belongs to the request's principal, so the ids of two signed-in callers are separate.
 * Without a principal, a retry must repeat its credentials. Unless its id is a random UUID, it must
 * also repeat its session, and each single header and cookie that the controller's method takes as
 * a parameter. If you learn the caller in another way, as from a filter or a map of all headers,
 * call {@link #withCaller} in the controller or in an interceptor.
 *
 * <p>The methods find the request by their thread. In a later stage, use the result of {@link
 * #forRequest}. Functions and conditions run on the client's threads, and must not block.
 *
 * <p>A controller that has this class or a {@code RaftClient} as a field refuses these bodies,
 * before any {@code ExceptionHandler}. The application's mapper decides about unknown fields.
 *
 * <ul>
 *   <li>Invalid JSON, a repeated field, a number that is not finite, an enum's position, and an
 *       exception of the record's constructor get 400. So does a missing field of a record, unless
 *       it is {@code Optional} or {@code Nullable}.
 *   <li>A record in another format than JSON in UTF-8 gets 415.
 *   <li>A body above {@code raft-actors.spring.max-body-bytes} gets 413.
 * </ul>
 *
 * <p>Spring runs filters and interceptors again when the stage completes. After a write, neither
 * Spring Security nor an interceptor can refuse that pass, and the user stays signed in. Let a rate
 * limit count only the dispatcher type {@code REQUEST}, and let no other servlet filter refuse the
 * type {@code ASYNC}.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class RaftHttp<C, Q, R> {

  private final WebCallers<C, Q, R> callers;
  private final Supplier<Requests.Current> request;

  /**
   * Makes a further bean, as for a named application. The main application already has one.
   *
   * @param callers the callers' side of that application's client
   */
  public RaftHttp(WebCallers<C, Q, R> callers) {
    this(callers, () -> Requests.current());
  }

  private RaftHttp(WebCallers<C, Q, R> callers, Supplier<Requests.Current> request) {
    this.callers = callers;
    this.request = request;
  }

  /** {@return an instance that answers the current request from any thread} */
  public RaftHttp<C, Q, R> forRequest() {
    var current = request.get();
    return new RaftHttp<>(callers, () -> current);
  }

  /**
   * {@linkplain WebRequest#withIdContent Replaces} the content of the current request's id, which
   * otherwise is its method, path, query and body.
   *
   * @param text everything that distinguishes two requests
   * @return an instance that answers the current request from any thread
   */
  public RaftHttp<C, Q, R> withIdContent(String text) {
    request.get().withIdContent(text);
    return forRequest();
  }

  /**
   * {@linkplain WebRequest#withCaller Names} the caller of the current request, if it has no
   * principal, or if the principal's name is not unique or changes between retries.
   *
   * @param name the same in every retry, such as a tenant with the number of its customer
   * @return an instance that answers the current request from any thread
   */
  public RaftHttp<C, Q, R> withCaller(String name) {
    request.get().withCaller(name);
    return forRequest();
  }

  /** {@return a {@linkplain WebRequest#id UUID} that all retries of the current request share} */
  public String id() {
    return request.get().id();
  }

  /**
   * Applies a command once for the header {@code Idempotency-Key}, and answers its result with 200.
   *
   * @param command the command, which should have been validated
   * @return the reply
   */
  public CompletionStage<WebReply> write(C command) {
    return write(command, RaftHttp::ok);
  }

  /**
   * Applies a command once for the header {@code Idempotency-Key}.
   *
   * @param command the command, which should have been validated
   * @param ofResult answers the committed command, as with 409 if the state machine has declined it
   * @return the reply
   */
  public CompletionStage<WebReply> write(C command, Function<? super R, WebReply> ofResult) {
    return callers.write(request.get().writing(), command, ofResult);
  }

  /**
   * Applies a command once if the request has the header {@code Idempotency-Key}. <b>Without that
   * header, a caller's retry can apply it again.</b>
   *
   * @param command a command whose repetition does no harm, even after a later command
   * @param ofResult answers the committed command
   * @return the reply
   */
  public CompletionStage<WebReply> writeRepeatable(
      C command, Function<? super R, WebReply> ofResult) {
    return callers.writeRepeatable(request.get().writing(), command, ofResult);
  }

  /**
   * Reads linearizably, and answers the result with 200.
   *
   * @param query the query
   * @return the reply
   */
  public CompletionStage<WebReply> read(Q query) {
    return read(query, RaftHttp::ok);
  }

  /**
   * Reads linearizably.
   *
   * @param query the query
   * @param ofResult answers the result, as with 404 if it says that there is none
   * @return the reply
   */
  public CompletionStage<WebReply> read(Q query, Function<? super R, WebReply> ofResult) {
    return callers.read(request.get(), query, ofResult);
  }

  /**
   * Waits until a result meets a condition. When the time is over or the application begins to
   * stop, the caller gets 504, and should ask again.
   *
   * @param query the query
   * @param condition tests each result
   * @param longest the longest wait, which {@code spring.mvc.async.request-timeout} can shorten
   * @param ofResult answers the result that has met the condition
   * @return the reply
   */
  public CompletionStage<WebReply> readWhen(
      Q query,
      Predicate<? super R> condition,
      Duration longest,
      Function<? super R, WebReply> ofResult) {
    return callers.readWhen(request.get(), query, condition, longest, ofResult);
  }

  void endWaits() {
    callers.endWaits();
  }

  static WebReply ok(Object result) {
    return WebReply.of(200, result);
  }
}
