package org.raftactors.examples.process;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.raftactors.admin.internal.auth.LocalToken;

/** Sends each request once, whatever comes of it. */
public final class NodeClient {

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(10))
          .build();

  /** Makes a client with connections of its own. */
  public NodeClient() {}

  /**
   * Stores a value.
   *
   * @param node the node to ask
   * @param key the key
   * @param value the value
   * @return the answer, or the failure to get one
   */
  public Reply put(NodeProcess node, String key, String value) {
    return send(node, "/kv/" + key, HttpRequest.newBuilder().PUT(BodyPublishers.ofString(value)));
  }

  /**
   * Removes a key.
   *
   * @param node the node to ask
   * @param key the key
   * @return the answer, or the failure to get one
   */
  public Reply delete(NodeProcess node, String key) {
    return send(node, "/kv/" + key, HttpRequest.newBuilder().DELETE());
  }

  /**
   * Asks for something.
   *
   * @param node the node to ask
   * @param pathAndParameters path of the URL, with its parameters
   * @return the answer, or the failure to get one
   */
  public Reply get(NodeProcess node, String pathAndParameters) {
    return send(node, pathAndParameters, HttpRequest.newBuilder().GET());
  }

  /**
   * Asks for a change that needs no body.
   *
   * @param node the node to ask
   * @param pathAndParameters path of the URL, with its parameters
   * @return the answer, or the failure to get one
   */
  public Reply post(NodeProcess node, String pathAndParameters) {
    return send(node, pathAndParameters, HttpRequest.newBuilder().POST(BodyPublishers.noBody()));
  }

  /**
   * Asks for a change.
   *
   * @param node the node to ask
   * @param path path of the URL
   * @param body the body
   * @param headers further headers
   * @return the answer, or the failure to get one
   */
  public Reply post(NodeProcess node, String path, String body, Map<String, String> headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder().POST(BodyPublishers.ofString(body));
    headers.forEach(request::header);
    return send(node, path, request);
  }

  /**
   * Compares and sets.
   *
   * @param node the node to ask
   * @param key the key
   * @param body expected value and update, as JSON
   * @return the answer, or the failure to get one
   */
  public Reply compareAndSet(NodeProcess node, String key, String body) {
    return send(
        node, "/kv/" + key + "/cas", HttpRequest.newBuilder().POST(BodyPublishers.ofString(body)));
  }

  private Reply send(NodeProcess node, String path, HttpRequest.Builder request) {
    URI uri = URI.create("http://" + node.host() + ":" + node.httpPort() + path);
    HttpHeaders none = HttpHeaders.of(Map.of(), (name, value) -> true);
    LocalToken.find(uri).ifPresent(token -> request.setHeader("Authorization", "Bearer " + token));
    try {
      HttpResponse<String> response =
          http.send(
              request.uri(uri).timeout(Duration.ofSeconds(40)).build(),
              HttpResponse.BodyHandlers.ofString());
      // A starting node writes its token just after it has opened its port. A 401 has no effect.
      int status = response.statusCode() == 401 ? Reply.NOT_SENT : response.statusCode();
      return new Reply(status, response.body(), response.headers());
    } catch (ConnectException | HttpConnectTimeoutException e) {
      return new Reply(Reply.NOT_SENT, e.toString(), none);
    } catch (IOException e) {
      return new Reply(Reply.NO_ANSWER, e.toString(), none);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Reply(Reply.NO_ANSWER, e.toString(), none);
    }
  }
}
