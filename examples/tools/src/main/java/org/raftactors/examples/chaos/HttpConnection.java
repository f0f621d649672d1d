package org.raftactors.examples.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A kept-alive HTTP connection for one thread at a time. A client with a pool would vary the number
 * of a node's open files, which an aging run judges, and would take processor time from the nodes
 * of the benchmark.
 */
public final class HttpConnection implements AutoCloseable {

  /** This is longer than the deadline of a request in the node. */
  private static final int TIMEOUT_MILLIS = 40_000;

  /**
   * The answer to a request.
   *
   * @param status the HTTP status, or 0 if the connection has failed
   * @param text the body, or the failure
   */
  public record Answer(int status, String text) {
    /** Tells whether the service has accepted or declined the request, so that no retry is due. */
    public boolean isDecided() {
      return status == 200 || status == 409;
    }

    /** Returns the balance in an answer of the wallet. */
    public long number() {
      return Long.parseLong(text.substring("balance ".length()).strip());
    }
  }

  private final String host;
  private final int port;
  private Socket socket = new Socket();
  private @Nullable BufferedReader in;

  HttpConnection(Place place) {
    this(place.workload(), place.httpPort());
  }

  /** Prepares a connection, which the first request opens. */
  public HttpConnection(String host, int port) {
    this.host = host;
    this.port = port;
  }

  Answer send(String request, String id) {
    return send(request, id, "");
  }

  /**
   * Sends a method with a path, such as {@code GET /alice}, and waits for the answer. An empty id
   * is left out, because a node refuses it.
   */
  public Answer send(String request, String id, String body) {
    try {
      BufferedReader reader = in;
      if (reader == null) {
        socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        in = reader;
      }
      String idHeader = id.isEmpty() ? "" : "\r\nIdempotency-Key: " + id;
      String head = request + " HTTP/1.1\r\nHost: " + host + idHeader;
      String whole = head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
      socket.getOutputStream().write(whole.getBytes(ISO_8859_1));
      return read(reader);
    } catch (IOException e) {
      close();
      return new Answer(0, e.toString());
    }
  }

  private static Answer read(BufferedReader reader) throws IOException {
    int status = Integer.parseInt(line(reader).split(" ", -1)[1]);
    int length = 0;
    boolean isChunked = false;
    for (String header = line(reader); !header.isEmpty(); header = line(reader)) {
      isChunked |= header.equalsIgnoreCase("transfer-encoding: chunked");
      if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(header.indexOf(':') + 1).strip());
      }
    }
    return new Answer(status, isChunked ? chunks(reader) : text(reader, length));
  }

  private static String chunks(BufferedReader reader) throws IOException {
    StringBuilder body = new StringBuilder();
    for (String size = line(reader); !size.equals("0"); size = line(reader)) {
      body.append(text(reader, Integer.parseInt(size, 16)));
      line(reader);
    }
    String trailer;
    do {
      trailer = line(reader);
    } while (!trailer.isEmpty());
    return body.toString();
  }

  private static String text(BufferedReader reader, int length) throws IOException {
    StringBuilder body = new StringBuilder();
    while (body.length() < length) {
      body.append(next(reader));
    }
    return body.toString();
  }

  private static String line(BufferedReader reader) throws IOException {
    StringBuilder line = new StringBuilder();
    for (char each = next(reader); each != '\n'; each = next(reader)) {
      line.append(each);
    }
    return line.toString().strip();
  }

  private static char next(BufferedReader reader) throws IOException {
    int next = reader.read();
    if (next < 0) {
      throw new IOException("the node has closed the connection");
    }
    return (char) next;
  }

  /** The next request connects again. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    socket = new Socket();
    in = null;
  }
}
