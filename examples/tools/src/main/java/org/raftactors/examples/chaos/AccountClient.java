package org.raftactors.examples.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Optional;
import org.raftactors.examples.journal.History;

/** Calls the routes of the journal's workload on one node. All calls block. */
record AccountClient(Place place) {

  private static final int TIMEOUT_MILLIS = 8_000;

  /** Returns nothing if the outcome is unknown. */
  Optional<History> send(String id, Accounts.Request request, int bytes) {
    String path =
        "append/%s/%s/%s/%s/%s/%b"
            .formatted(
                id, request.after(), request.token(), request.count(), bytes, request.deletes());
    return get(path)
        .map(answer -> answer.split(" ", -1))
        .map(fields -> new History(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
  }

  /** Counts the members of the Pekko cluster that are up and reachable, as this node sees it. */
  int members() {
    return get("members").map(Integer::parseInt).orElse(0);
  }

  /**
   * Feeds a read model from its offset on, until the stream ends or breaks.
   *
   * @param query {@code live} or {@code current}
   * @return true if the query has come to its end
   */
  boolean project(String query, ReadModel model) {
    try (InputStream in = open(query + "/" + model.offset()).getInputStream();
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, UTF_8))) {
      // A killed node can leave half a line, so only a line with its end counts.
      StringBuilder line = new StringBuilder();
      for (int next = reader.read();
          next >= 0 && !Thread.currentThread().isInterrupted();
          next = reader.read()) {
        if (next != '\n') {
          line.append((char) next);
        } else if ("end".contentEquals(line)) {
          return true;
        } else if (!line.isEmpty()) {
          model.take(line.toString());
          line.setLength(0);
        }
      }
      return false;
    } catch (IOException nodeIsAway) {
      return false;
    }
  }

  private Optional<String> get(String path) {
    try (InputStream in = open(path).getInputStream()) {
      return Optional.of(new String(in.readAllBytes(), UTF_8)).filter(text -> !text.isEmpty());
    } catch (IOException noAnswer) {
      return Optional.empty();
    }
  }

  private HttpURLConnection open(String path) throws IOException {
    URI uri = URI.create("http://" + place.workload() + ":" + place.httpPort() + "/" + path);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    return connection;
  }
}
