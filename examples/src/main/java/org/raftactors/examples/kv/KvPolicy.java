package org.raftactors.examples.kv;

import com.typesafe.config.Config;
import io.netty.handler.ssl.NotSslRecordException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.WebPolicy;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.RefusalReason;

/** The limits of the service's port, who may use it, and the form of the server's own errors. */
final class KvPolicy implements WebPolicy {

  private static final int MAX_HEADERS_BYTES = 64 << 10;

  /** A connection keeps a buffer for its longest header. */
  private static final int HEAP_PER_CONNECTION = 192 << 10;

  /** Upper bound of the method and the version beside a target. */
  private static final int LINE_ROOM = 32;

  /** No route reads the body of other methods than PUT and POST, and some need no token. */
  private static final int UNREAD_BODY_BYTES = 4 << 10;

  private final KvLimits limits;
  private final KvAccess access;
  private final NodeSecurity security;
  private final int targetBytes;
  private final int connections;

  KvPolicy(ActorSystem<?> system, KvLimits limits, KvAccess access) {
    Config http = system.settings().config().getConfig("pekko.http");
    Config parsing = http.getConfig("server.parsing").withFallback(http.getConfig("parsing"));
    this.limits = limits;
    this.access = access;
    this.security = NodeSecurity.get(system);
    this.targetBytes = Math.toIntExact(parsing.getBytes("max-uri-length"));
    this.connections = http.getInt("server.max-connections");
  }

  @Override
  public int mostLineBytes() {
    return targetBytes + LINE_ROOM;
  }

  @Override
  public int mostHeaderBytes() {
    return MAX_HEADERS_BYTES;
  }

  @Override
  public int mostBodyBytes(String method) {
    return switch (method) {
      case "PUT" -> limits.maxValueBytes();
      case "POST" -> limits.maxCompareAndSetBytes();
      default -> UNREAD_BODY_BYTES;
    };
  }

  @Override
  public Duration bodyTimeout() {
    return limits.bodyTimeout();
  }

  @Override
  public int mostConnections() {
    return (int) Math.min(connections, Runtime.getRuntime().maxMemory() / HEAP_PER_CONNECTION);
  }

  @Override
  public Optional<WebReply> refusal(
      String method, String target, Function<String, @Nullable String> headers) {
    return access.refusal(method, target, name -> Objects.toString(headers.apply(name), ""));
  }

  @Override
  public WebReply reword(String method, WebReply reply) {
    return Answers.ofServer(method, reply);
  }

  @Override
  public void handshakeFailed(String peer, SSLException cause) {
    if (cause instanceof NotSslRecordException) { // Its message may quote the request.
      security.refused("http", RefusalReason.PLAIN_TEXT, peer, "the client must use https://");
    } else {
      security.refused("http", RefusalReason.HANDSHAKE, peer, String.valueOf(cause.getMessage()));
    }
  }
}
