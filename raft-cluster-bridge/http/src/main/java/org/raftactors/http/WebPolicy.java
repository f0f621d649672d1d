package org.raftactors.http;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebReply;

/**
 * What a {@link WebServer} does apart from its routes. The defaults suit most services. The
 * server's thread calls the methods, so they must neither block nor throw.
 */
public interface WebPolicy {

  /** {@return the size of the longest first line of a request} */
  default int mostLineBytes() {
    return 4 << 10;
  }

  /** {@return the size of all headers of a request} Allow fewer connections if you raise it. */
  default int mostHeaderBytes() {
    return 16 << 10;
  }

  /**
   * {@return the size of the longest body} The server lowers a size above 1 MiB to a 24th of the
   * heap, because it has no memory for more.
   *
   * @param method the method of the request
   */
  default int mostBodyBytes(String method) {
    return Connections.MOST_BODY_BYTES;
  }

  /** {@return the time for each MiB of a body} The server checks it every five seconds. */
  default Duration bodyTimeout() {
    return Duration.ofMinutes(1);
  }

  /** {@return the most open connections, if the heap and the file descriptors allow that many} */
  default int mostConnections() {
    return 10_000;
  }

  /**
   * Checks a request before its body is read, so that a caller without permission takes no memory.
   *
   * @param method the method of the request
   * @param target the path and the query, as they were sent
   * @param headers finds a header by its name, or returns null
   * @return the last reply of the connection, or nothing to pass the request to the routes
   */
  default Optional<WebReply> refusal(
      String method, String target, Function<String, @Nullable String> headers) {
    return Optional.empty();
  }

  /**
   * Sees each reply before it is sent. The server's own replies are plain text, and this can give
   * them the form of the service's errors.
   *
   * @param method the method of the request
   * @param reply from a route or from the server
   * @return the reply to send
   */
  default WebReply reword(String method, WebReply reply) {
    return reply;
  }

  /**
   * Tells of a connection whose TLS handshake has failed.
   *
   * @param peer the address of the caller
   * @param cause its message may quote what the caller has sent
   */
  default void handshakeFailed(String peer, SSLException cause) {}
}
