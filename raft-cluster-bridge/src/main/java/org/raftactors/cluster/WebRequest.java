package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Id;

/**
 * One HTTP request, as any server passes it to {@link WebCallers}. A retry is recognized by its
 * {@linkplain #withCaller caller} and its header {@code Idempotency-Key}, and must have the same
 * method, path, query and body.
 */
public class WebRequest {

  /** No text in UTF-8 has this byte. */
  private static final int SEPARATOR = 0xFF;

  /** These headers have rules of their own, or differ in each attempt. */
  private static final Pattern NOT_NOTED =
      Pattern.compile(
          "authorization|x-api-key|idempotency-(key|until)|request-timeout-ms|trace(parent|state)");

  private final String line;
  private final String query;
  private final byte[] body;
  private final Function<String, @Nullable String> headers;
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
  private final CompletableFuture<Void> waitsEnded = new CompletableFuture<>();
  private final Map<List<Object>, Integer> writes = new HashMap<>();
  private final SortedMap<String, String> readHeaders = new ConcurrentSkipListMap<>();
  private final AtomicInteger uncommitted = new AtomicInteger();
  private volatile String caller = "";
  private volatile boolean isCallerUsed;
  private @Nullable String randomId;
  private volatile @Nullable String content;
  private @Nullable Long firstUse;

  /**
   * Describes a request that has arrived in full.
   *
   * @param method the method, such as {@code POST}
   * @param path the decoded path
   * @param query the text after the question mark as it was sent, which is empty if there is none
   * @param body the bytes as they were sent, which nobody may change afterwards
   * @param headers finds a header by its name, with one character for each byte, or returns null.
   *     It joins the values of a repeated {@code Idempotency-Key} with line feeds.
   */
  public WebRequest(
      String method,
      String path,
      String query,
      byte[] body,
      Function<String, @Nullable String> headers) {
    this.line = method + " " + path;
    this.query = query;
    this.body = body;
    this.headers = headers;
  }

  /**
   * {@return the value of a header} For a caller {@linkplain #withCaller without a name}, a header
   * that you read before a write is part of the request that a retry must repeat.
   *
   * @param name the name of the header
   */
  public Optional<String> header(String name) {
    String value = headers.apply(name);
    String lower = name.toLowerCase(Locale.ROOT);
    if (value != null && !NOT_NOTED.matcher(lower).matches()) {
      readHeaders.put(lower, value);
    }
    return Optional.ofNullable(value);
  }

  /**
   * Names the authenticated caller, so that its ids are separate from those of other callers. Call
   * this before a write or {@link #id}. Without a name, all callers share their ids, and a retry
   * must repeat the headers {@code Authorization} and {@code X-API-Key}. Unless its id is a random
   * UUID, it must also repeat any session of Spring, and each header that the route has read,
   * except for those of W3C Trace Context. Callers that differ in anything else get the first one's
   * answer if they send the same request with the same id.
   *
   * @param name the same in every retry, such as the number of a customer, and so never a token
   * @return this request
   * @throws IllegalStateException if the request has used its id under another name, or under none
   */
  public WebRequest withCaller(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a caller must not be empty");
    } else if (isCallerUsed && !name.equals(caller)) {
      throw new IllegalStateException(
          "the request has already used its id, which other callers may share. Call withCaller"
              + " before id() and before each write");
    }
    caller = name;
    return this;
  }

  /**
   * {@return a UUID that depends only on the caller and the header {@code Idempotency-Key}} Use it
   * to name what the request creates, such as an order or a payment, so that a retry finds that
   * again. Without a valid header, it is random.
   */
  public synchronized String id() {
    isCallerUsed = true;
    try { // Applications store this text, so its computation can never change.
      Id hash = RequestId.hash(IdempotencyKey.of(this).of(caller));
      long withVersion = (hash.high() & ~0xf000L) | 0x8000L;
      return new UUID(withVersion, (hash.low() & (-1L >>> 2)) | Long.MIN_VALUE).toString();
    } catch (IllegalArgumentException invalid) { // A write refuses the request, if it needs an id.
      randomId = randomId != null ? randomId : UUID.randomUUID().toString();
      return randomId;
    }
  }

  /**
   * {@return false if a status reports success, although a write of this request is not known to be
   * committed} The server then sends 500. Each status below 400 reports success, except 202.
   *
   * @param status the status that the route has chosen
   */
  public boolean allows(int status) {
    return status >= 400 || status == 202 || uncommitted.get() == 0;
  }

  /**
   * Replaces the content of the request's id, for a route whose earlier version has passed its own
   * text to {@link RequestId#of(String, String)}. Retries then succeed across the deployment.
   *
   * @param text everything that distinguishes two requests
   * @return this request
   */
  public WebRequest withIdContent(String text) {
    content = text;
    return this;
  }

  /** Tells that the caller has gone. Work that has not begun is then dropped, and a wait ends. */
  public void abandon() {
    abandoned.complete(null);
  }

  /** Tells that the server stops. If this request waits, now or later, it is told to ask again. */
  public void endWaits() {
    waitsEnded.complete(null);
  }

  /**
   * {@return a stage that completes when the caller has gone or the server stops} A handler that
   * waits for something without {@link WebCallers} should then give its reply.
   */
  public CompletionStage<Void> endOfWait() {
    return abandoned.acceptEither(waitsEnded, any -> {});
  }

  /** {@return the method and the path, such as {@code GET /alice}} */
  @Override
  public String toString() {
    return line;
  }

  /** {@return the id of the session that the caller has sent, if the server has sessions} */
  protected Optional<String> session() {
    return Optional.empty();
  }

  /** Returns the name of the caller, which is empty if there is none. */
  String caller() {
    return caller;
  }

  /**
   * Returns the texts that may have identified a caller without a name in any attempt, beginning
   * with that of this one. An earlier attempt may have lacked the session, the headers that the
   * route has read, or the credentials. A partition keeps a hash of the first text.
   */
  List<String> identities(IdempotencyKey id) {
    String credentials =
        Stream.of("Authorization", "X-API-Key")
            .flatMap(name -> header(name).stream())
            .collect(Collectors.joining("\n"));
    if (id.isRandom()) { // No two callers draw the same id, and the other values can be renewed.
      return List.of(credentials, "");
    }
    var read = new StringBuilder(credentials);
    readHeaders.forEach((name, value) -> read.append('\n').append(name).append(": ").append(value));
    String ofSession = session().map("\n\n"::concat).orElse("");
    return List.of(read + ofSession, read.toString(), credentials, "");
  }

  /** Notes that a write begins. Only a committed write reaches the returned function. */
  <R> Function<R, WebReply> counted(Function<? super R, WebReply> ofResult) {
    isCallerUsed = true;
    uncommitted.incrementAndGet();
    return result -> {
      uncommitted.decrementAndGet();
      return ofResult.apply(result);
    };
  }

  CompletableFuture<Void> abandoned() {
    return abandoned;
  }

  CompletableFuture<Void> waitsEnded() {
    return waitsEnded;
  }

  /** All steps of one request share its timeout, which counts from the first step. */
  synchronized long nanosSinceFirstUse(long now) {
    if (firstUse == null) {
      firstUse = now;
    }
    return now - firstUse;
  }

  /** Returns the key. Its partition would take another command with this id for a retry. */
  synchronized String useId(RaftClient<?, ?, ?> client, String key) {
    // The same command can stand for a second piece.
    if (writes.merge(List.of(client, key), 1, Integer::sum) > 1) {
      throw new IllegalStateException(
          "a request has one id, so it can write only one command for each key. Join the commands");
    }
    return key;
  }

  /** Tells a key's repeatable writes apart, also if a retry leaves out those of another class. */
  synchronized String nameRepeatable(RaftClient<?, ?, ?> client, String key, Object command) {
    String type = command.getClass().getSimpleName();
    return type + " " + writes.merge(List.of(client, key, type), 1, Integer::sum);
  }

  /** Part of the stored format, because a partition keeps a hash of these bytes with each id. */
  byte[] idContent() {
    String own = content;
    if (own != null || (query.isEmpty() && body.length == 0)) {
      return (own != null ? own : line).getBytes(UTF_8);
    }
    var all = new ByteArrayOutputStream();
    all.writeBytes(line.getBytes(UTF_8));
    all.write(SEPARATOR);
    all.writeBytes(query.getBytes(UTF_8));
    all.write(SEPARATOR);
    all.writeBytes(body);
    return all.toByteArray();
  }
}
