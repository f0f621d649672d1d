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
 * One thread's HTTP connection to a node of an aging run. A client with a pool would vary the
 * number of the node's open files, which the run judges.
 */
final class AgingConnection implements AutoCloseable {

  /** This is longer than the deadline of a request in the node. */
  private static final int TIMEOUT_MILLIS = 40_000;

  /** An answer, which has the status 0 if the connection has failed. */
  record Answer(int status, String text) {
    boolean isDecided() {
      return status == 200 || status == 409;
    }

    long number() {
      return Long.parseLong(text.substring("balance ".length()));
    }
  }

  private final Place place;
  private Socket socket = new Socket();
  private @Nullable BufferedReader in;

  AgingConnection(Place place) {
    this.place = place;
  }

  Answer send(String request, String id) {
    try {
      BufferedReader reader = in;
      if (reader == null) {
        socket.connect(new InetSocketAddress(place.workload(), place.httpPort()), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        in = reader;
      }
      String head = request + " HTTP/1.1\r\nHost: node\r\nIdempotency-Key: " + id + "\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(ISO_8859_1));
      return read(reader);
    } catch (IOException e) {
      close();
      return new Answer(0, e.toString());
    }
  }

  private static Answer read(BufferedReader reader) throws IOException {
    int status = Integer.parseInt(line(reader).split(" ", -1)[1]);
    int length = 0;
    for (String header = line(reader); !header.isEmpty(); header = line(reader)) {
      if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(header.indexOf(':') + 1).strip());
      }
    }
    StringBuilder body = new StringBuilder();
    while (body.length() < length) {
      body.append(next(reader));
    }
    return new Answer(status, body.toString());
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
