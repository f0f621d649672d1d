package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.admin.internal.commandline.NodeAddresses;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The command {@code kv}: one request to the service. Asks the nodes in turn until one accepts the
 * connection; a request that was sent is sent again only if it has an idempotency key.
 */
final class KvClient {

  private static final String USAGE =
      """
      Usage: kv put KEY [VALUE]
             kv get [--lease | --at-least TOKEN | --stale] KEY
             kv add KEY NUMBER
             kv del KEY
             kv cas KEY EXPECT UPDATE
             kv cas --absent KEY UPDATE
             kv status

      Sends one request to the key-value service. Keys and values may begin with a hyphen.

      Requests:
        put     Stores VALUE, or else what it reads from stdin.
        get     Writes the value to stdout. By default, the read is linearizable.
        add     Adds NUMBER to the number that the key holds. An absent key counts as 0.
        del     Removes the key.
        cas     Stores UPDATE if the key holds EXPECT or, with --absent, if the key is absent.
        status  Shows the partitions of every node.

      Options of get:
        --lease           Lets the leader answer under its lease, without asking other nodes.
        --at-least TOKEN  Reads a state that is at least as new as the answer with this token.
        --stale           Accepts an answer that may be out of date.

      Options before the request:
        --id ID       Sets the Idempotency-Key of a write. A retry with the same ID within five minutes
                      is applied only once. If a node gives no definite answer, the next node is asked.
                      Without this option, add takes a random ID.
        --show-token  Writes the Raft-Token of the answer to stderr, for use with --at-least.

      The request goes to the first reachable node in the environment variable KV_NODES. The default is
      http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083. RAFT_CA names a PEM file with
      the certificate authorities of HTTPS nodes. RAFT_TOKEN holds the access token, or RAFT_TOKEN_FILE
      names a file that holds it.

      A rejection goes to stderr as JSON. Its fields "cause" and "message" say why, and "retryCanHelp"
      says whether the same request can succeed later.

      Exit status:
        0  The request was carried out.
        1  The key is absent, or cas did not store its value.
        2  The command line is wrong, or the service has refused the input or the token.
        3  The request was not applied, and never will be. For status, not every node has answered.
        4  It is unknown whether the request was applied.
        5  The request was applied, but its result is lost. Do not retry it.
      """;

  private static final int DONE = 0;
  private static final int NOT_SO = 1;
  private static final int BAD = 2;
  private static final int REJECTED = 3;
  private static final int UNKNOWN = 4;
  private static final int RESULT_LOST = 5;

  /** No further node is asked after this time, which is well within the life of an id. */
  private static final Duration RETRY_WITHIN = Duration.ofMinutes(4);

  private static final Reply NOBODY =
      Reply.of(
          503,
          Reply.error("rejected", "no node can be reached")
              .put("cause", "no-node-reached")
              .put("message", "No node in KV_NODES has accepted a connection.")
              .put("retryCanHelp", true));

  private final ClientCredentials credentials = new ClientCredentials(System.getenv());
  private final ObjectMapper json = new ObjectMapper();
  private final String nodeList;
  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private List<String> nodes = List.of();
  private Optional<IdempotencyKey> id = Optional.empty();
  private boolean showsToken;

  KvClient(String nodeList, InputStream in, PrintStream out, PrintStream err) {
    this.nodeList = nodeList;
    this.in = in;
    this.out = out;
    this.err = err;
  }

  /** Runs one command and exits with its status. */
  public static void main(String[] arguments) throws Exception {
    String nodes =
        System.getenv()
            .getOrDefault(
                "KV_NODES", "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083");
    int status = new KvClient(nodes, System.in, System.out, System.err).run(List.of(arguments));
    System.out.flush();
    System.exit(status);
  }

  int run(List<String> arguments) throws IOException, InterruptedException {
    String command = arguments.isEmpty() ? "" : arguments.get(0);
    List<String> rest = arguments.isEmpty() ? List.of() : arguments.subList(1, arguments.size());

    boolean absent = command.equals("cas") && rest.size() == 3 && rest.get(0).equals("--absent");
    String shape = command + " " + rest.size();
    if (command.equals("--help")) {
      out.print(USAGE);
      return DONE;
    }
    try {
      nodes = NodeAddresses.parse("KV_NODES", nodeList);
      refuseLostCharacters(rest);
      if (command.equals("--id") && !rest.isEmpty()) {
        id = Optional.of(new IdempotencyKey(rest.get(0)));
        return run(rest.subList(1, rest.size()));
      }
    } catch (BadArgumentException | IllegalArgumentException e) {
      err.println("kv: " + e.getMessage());
      return BAD;
    }
    if (command.equals("--show-token")) {
      showsToken = true;
      return run(rest);
    }
    if (absent) {
      return compareAndSet(rest.get(1), json.createObjectNode().putNull("expect"), rest.get(2));
    }
    return switch (shape) {
      case "put 1" -> put(rest.get(0), in.readAllBytes());
      case "put 2" -> put(rest.get(0), rest.get(1).getBytes(StandardCharsets.UTF_8));
      case "get 1" -> get(rest.get(0), "");
      case "get 2", "get 3" -> getAtLevel(rest);
      case "add 2" -> add(rest.get(0), rest.get(1));
      case "del 1" -> print(send(key(rest.get(0)), HttpRequest.Builder::DELETE));
      case "cas 3" ->
          compareAndSet(
              rest.get(0), json.createObjectNode().put("expect", rest.get(1)), rest.get(2));
      case "status 0" -> status();
      default -> usage();
    };
  }

  private int usage() {
    err.print(USAGE);
    return BAD;
  }

  /** Java decodes arguments by the locale, and replaces the characters that it does not know. */
  private static void refuseLostCharacters(List<String> arguments) throws BadArgumentException {
    for (String argument : arguments) {
      if (argument.indexOf('\uFFFD') >= 0) {
        throw new BadArgumentException(
            LogText.key(argument)
                + " has characters that the locale's encoding lacks: set LC_ALL=C.UTF-8,"
                + " or give the value by stdin");
      }
    }
  }

  private int put(String key, byte[] value) throws IOException, InterruptedException {
    return print(send(key(key), request -> request.PUT(BodyPublishers.ofByteArray(value))));
  }

  private int add(String key, String number) throws InterruptedException {
    OptionalLong by = Decimal.parse(ByteString.fromString(number));
    if (by.isEmpty()) {
      err.println("kv: NUMBER is '" + number + "', but must be " + Decimal.RULE);
      return BAD;
    }
    id = id.or(() -> Optional.of(new IdempotencyKey(UUID.randomUUID().toString())));
    return print(post(key(key) + "/add", json.createObjectNode().put("by", by.getAsLong())));
  }

  private Reply post(String path, ObjectNode body) throws InterruptedException {
    return send(
        path,
        request ->
            request
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body.toString())));
  }

  private int getAtLevel(List<String> words) throws IOException, InterruptedException {
    return switch (words.get(0) + " " + words.size()) {
      case "--stale 2" -> get(words.get(1), "?level=stale");
      case "--lease 2" -> get(words.get(1), "?level=lease");
      case "--at-least 3" ->
          get(
              words.get(2),
              "?level=at-least&token=" + URLEncoder.encode(words.get(1), StandardCharsets.UTF_8));
      default -> usage();
    };
  }

  private int get(String key, String parameters) throws IOException, InterruptedException {
    Reply reply = send(key(key) + parameters, HttpRequest.Builder::GET);
    if (reply.status() == 200) {
      out.write(reply.body());
      return DONE;
    }
    return print(reply);
  }

  private int compareAndSet(String key, ObjectNode body, String update)
      throws IOException, InterruptedException {
    Reply reply = post(key(key) + "/cas", body.put("update", update));
    int status = print(reply);
    boolean swapped = status == DONE && json.readTree(reply.body()).path("swapped").asBoolean();
    return status == DONE && !swapped ? NOT_SO : status;
  }

  private int status() throws InterruptedException {
    AdminTool tool = new AdminTool("kv", "KV_NODES", nodeList);
    return tool.run(List.of("status"), out, err) == 0 ? DONE : REJECTED;
  }

  /** Prints an answer that is text: to stdout if it is a good one, else to stderr. */
  private int print(Reply reply) {
    int status = reply.exitStatus();
    (status == DONE ? out : err).println(reply.text());
    return status;
  }

  private Reply send(String path, UnaryOperator<HttpRequest.Builder> method)
      throws InterruptedException {
    try {
      return send(
          credentials.client().connectTimeout(Duration.ofSeconds(10)).build(), path, method);
    } catch (IllegalArgumentException e) {
      return Reply.of(400, "bad-request", String.valueOf(e.getMessage()));
    }
  }

  private Reply send(HttpClient http, String path, UnaryOperator<HttpRequest.Builder> method)
      throws InterruptedException {
    Reply last = NOBODY;
    long began = System.nanoTime();
    for (String node : nodes) {
      HttpRequest.Builder request =
          credentials.request(URI.create(node + path)).timeout(Duration.ofSeconds(60));
      id.ifPresent(key -> request.header(IdempotencyKey.HEADER, key.quoted()));
      Reply reply = ask(http, node, method.apply(request).build());
      if (reply == null) {
        continue;
      }
      int status = reply.exitStatus();
      if (id.isEmpty() || status == DONE || status == RESULT_LOST || reply.status() == 409) {
        return reply;
      }
      // A refusal speaks for one attempt: an earlier one stays in doubt.
      last = last.exitStatus() == UNKNOWN ? last : reply;
      if ((status != REJECTED && status != UNKNOWN)
          || System.nanoTime() - began > RETRY_WITHIN.toNanos()) {
        break;
      }
    }
    return last;
  }

  /** Returns null if the request was not sent. */
  private @Nullable Reply ask(HttpClient http, String node, HttpRequest request)
      throws InterruptedException {
    try {
      HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
      if (showsToken) {
        response
            .headers()
            .firstValue("Raft-Token")
            .ifPresent(token -> err.println("Raft-Token: " + token));
      }
      Reply reply = new Reply(response.statusCode(), response.body());
      // A proxy also answers 503 when it loses the connection after it has passed a write on.
      return reply.status() == 503 && !reply.isError("rejected") && !request.method().equals("GET")
          ? Reply.of(504, "unknown", node + " answered 503, but not as a node: " + reply.text())
          : reply;
    } catch (ConnectException | HttpConnectTimeoutException e) {
      err.println(node + " cannot be reached");
    } catch (IOException e) {
      Optional<String> distrust = ClientCredentials.distrust(e);
      if (distrust.isEmpty()) {
        return Reply.of(504, "unknown", node + ": " + e);
      }
      err.println(node + ": " + distrust.get());
    }
    return null;
  }

  private static String key(String key) {
    return "/kv/"
        + URLEncoder.encode(CommandLines.exact(key), StandardCharsets.UTF_8).replace("+", "%20");
  }

  private record Reply(int status, ByteString content) {
    Reply(int status, byte[] body) {
      this(status, ByteString.fromArrayUnsafe(body));
    }

    static Reply of(int status, String error, String reason) {
      return of(status, error(error, reason));
    }

    static Reply of(int status, ObjectNode body) {
      return new Reply(status, ByteString.fromString(body.toString()));
    }

    static ObjectNode error(String error, String reason) {
      return JsonNodeFactory.instance.objectNode().put("error", error).put("reason", reason);
    }

    int exitStatus() {
      if (status == 410 && text().contains("\"reason\":\"result-lost\"")) {
        return RESULT_LOST;
      }
      return switch (status) {
        case 200 -> DONE;
        case 404 -> isError("absent") ? NOT_SO : BAD;
        case 503 -> REJECTED;
        case 400, 401, 403, 405, 409, 413, 422, 431 -> BAD;
        default -> UNKNOWN;
      };
    }

    /** Tells whether this is a node's own answer with that value of {@code error}. */
    boolean isError(String error) {
      return text().startsWith("{\"error\":\"" + error + "\"");
    }

    byte[] body() {
      return content.toArrayUnsafe();
    }

    String text() {
      return content.utf8String().strip();
    }
  }
}
