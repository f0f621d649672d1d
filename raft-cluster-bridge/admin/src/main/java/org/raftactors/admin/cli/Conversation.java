package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The requests and the output of one command about partitions. It stays with the node that has
 * answered last.
 */
final class Conversation {

  /** Keeps all digits of the decimals in an answer, which may be those of a stored value. */
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  /** Time without an answer after which a watch ends. */
  private static final Duration SILENCE = Duration.ofSeconds(60);

  /** An answer of a node; status 0 if there was none. */
  record Reply(int status, JsonNode body, String problem) {

    /** Tells whether any other node would say the same. */
    boolean isFinal() {
      return body.isObject() && Set.of(200, 202, 400, 409).contains(status);
    }

    boolean isSuccess() {
      return isFinal() && status < 300;
    }
  }

  private final NodeClient client = new NodeClient();
  private final TextOutput output;
  private final List<String> nodes;
  private final boolean json;
  private List<String> shown = List.of();

  Conversation(Target.Json target) {
    this.output = target.output();
    this.nodes = new ArrayList<>(target.nodes());
    this.json = target.json;
  }

  static String encode(String value) {
    // UTF-8 would turn such a character into a question mark, and so name another key.
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
      throw new BadArgumentException(
          LogText.key(value) + " has half of a surrogate pair, but must be valid Unicode");
    }
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  /**
   * Asks the nodes in turn until one gives a final answer. A list that may be old is the last
   * resort.
   */
  Reply get(String path) throws InterruptedException {
    return inTurn(path, false);
  }

  /** The same for a change. It goes to no further node once it may have been made. */
  Reply post(String path) throws InterruptedException {
    return inTurn(path, true);
  }

  /** Waits a moment and asks again, also through a restart of the nodes. */
  Reply poll(String path, Duration pause) throws InterruptedException {
    long began = System.nanoTime();
    Reply reply;
    do {
      var unused = new CountDownLatch(1).await(pause.toMillis(), TimeUnit.MILLISECONDS);
      reply = get(path);
    } while (!reply.isFinal()
        && reply.status() != 504
        && System.nanoTime() - began < SILENCE.toNanos());
    return reply;
  }

  private Reply inTurn(String path, boolean changes) throws InterruptedException {
    List<String> problems = new ArrayList<>();
    Reply last = new Reply(0, MAPPER.missingNode(), "");
    Optional<Reply> outdated = Optional.empty();
    for (int i = 0; i < nodes.size(); i++) {
      Reply reply = send(nodes.get(0), path, changes);
      if (!reply.body().path("confirmed").asBoolean(true)) {
        outdated = Optional.of(reply);
      } else if (reply.isFinal() || (changes && reply.status() == 504)) {
        return reply;
      }
      problems.add(nodes.get(0) + ": " + reply.problem());
      last = reply.status() > last.status() ? reply : last;
      Collections.rotate(nodes, -1);
    }
    return outdated.orElse(new Reply(last.status(), last.body(), String.join("; ", problems)));
  }

  private Reply send(String node, String path, boolean changes) throws InterruptedException {
    try (NodeClient.Answer answer = changes ? client.post(node, path) : client.get(node, path)) {
      String text = new String(answer.body().readAllBytes(), StandardCharsets.UTF_8).strip();
      JsonNode body = text.startsWith("{") ? MAPPER.readTree(text) : MAPPER.missingNode();
      String problem =
          body.has("message") || answer.status() == 404
              ? body.path("message").asText(ClusterCommands.text(404, ""))
              : "status " + answer.status() + " without a message";
      // A proxy in between may fail after it has passed the request on.
      return changes
              && answer.status() >= 500
              && !body.path("error").asText().matches("refused|unknown")
          ? unknown(node, problem)
          : new Reply(answer.status(), body, problem);
    } catch (IOException e) {
      return changes && !NodeClient.wasNotSent(e)
          ? unknown(node, TextOutput.reason(e))
          : new Reply(0, MAPPER.missingNode(), TextOutput.reason(e));
    }
  }

  private static Reply unknown(String node, String cause) {
    String text =
        "%s: %s. The change may have been made: list the partitions before you ask again"
            .formatted(node, cause);
    return new Reply(
        504, MAPPER.createObjectNode().put("error", "unknown").put("message", text), text);
  }

  /** Prints an answer unless it is the last one again, or complains of it. True for a success. */
  boolean show(Reply reply, Function<JsonNode, List<String>> words) {
    List<String> lines =
        json
            ? reply.body().isObject() ? List.of(reply.body().toString()) : List.of()
            : reply.isSuccess() ? words.apply(reply.body()) : List.of();
    if (!lines.equals(shown)) {
      if (shown.size() > 1) {
        output.say("");
      }
      lines.forEach(line -> output.say(json ? line : printable(line)));
      shown = lines;
    }
    return reply.isSuccess() || fail(reply.problem());
  }

  /** Prints a line for people only. */
  void remark(String line) {
    if (!json) {
      output.say(printable(line));
    }
  }

  /** Complains, and returns false. */
  boolean fail(String problem) {
    output.complain(printable(problem));
    return false;
  }

  /** A message of the application must not steer the terminal. */
  private static String printable(String line) {
    return line.replaceAll("\\p{Cc}", " ");
  }
}
