package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request, as any server passes it to {@link WebCallers}. A retry is recognized by its
 * header {@code Idempotency-Key}, and must have the same method, path, query and body.
 */
public class WebRequest {

  /** No text in UTF-8 has this byte. */
  private static final int SEPARATOR = 0xFF;

  private final String line;
  private final String query;
  private final byte[] body;
  private final Function<String, @Nullable String> headers;
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
  private final CompletableFuture<Void> waitsEnded = new CompletableFuture<>();
  private final Set<List<Object>> keysWithId = new HashSet<>();
  private volatile @Nullable String content;
  private @Nullable Long firstUse;

  /**
   * Describes a request that has arrived in full.
   *
   * @param method the method, such as {@code POST}
   * @param path the decoded path
   * @param query the text after the question mark as it was sent, which is empty if there is none
   * @param body the bytes as they were sent, which nobody may change afterwards
   * @param headers finds a header by its name, with one character for each byte, or returns null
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
   * {@return the value of a header}
   *
   * @param name the name of the header
   */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.apply(name));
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
    if (!keysWithId.add(List.of(client, key))) { // The same command can stand for a second piece.
      throw new IllegalStateException(
          "a request has one id, so it can write only one command for each key. Join the commands");
    }
    return key;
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
