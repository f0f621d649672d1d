package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.raftactors.Committed;
import org.raftactors.LogCompactedException;
import org.raftactors.LogEvent;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftStreams;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;

/**
 * Lets {@code chaos} call what the service has no routes for: sessions, batches, tickets, timers
 * and streams. Each call is a {@code POST /chaos/NAME} with its arguments in JSON, and each command
 * an addition. An outcome is an object with one field: {@code result}, {@code rejected} or {@code
 * unknown}.
 */
final class ChaosRoutes extends AllDirectives {

  /** Longer than most faults, and shorter than the server waits. */
  private static final Duration DEADLINE = Duration.ofSeconds(25);

  private static final int MAX_ELEMENTS = 2_000;
  private static final Set<String> ARGUMENTS =
      Set.of("key", "keys", "by", "millis", "ticket", "partition", "after");
  private static final String TIMER = "chaos";

  private final ActorSystem<?> system;
  private final RaftClient<KvCommand, KvQuery, KvResult> client;
  private final SharedSession sessions;
  private final RaftStreams<KvCommand> streams;

  ChaosRoutes(
      ActorSystem<?> system,
      RaftClient<KvCommand, KvQuery, KvResult> client,
      RaftStreams<KvCommand> streams) {
    this.system = system;
    this.client = client;
    this.sessions = new SharedSession(client);
    this.streams = streams;
  }

  Route create() {
    return path(
        PathMatchers.segment("chaos").slash(PathMatchers.segment()),
        name -> post(() -> extractStrictEntity(DEADLINE, body -> answer(name, body.getData()))));
  }

  private Route answer(String name, ByteString body) {
    return completeWithFuture(
        call(name, JsonBody.parse(body, ARGUMENTS))
            .thenApply(json -> Answers.json(StatusCodes.OK, json)));
  }

  private CompletionStage<JsonNode> call(String name, JsonNode arguments) {
    String key = arguments.path("key").asText();
    String ticket = arguments.path("ticket").asText();
    long millis = arguments.path("millis").asLong();
    List<KvCommand> commands = new ArrayList<>();
    arguments.path("by").forEach(by -> commands.add(new KvCommand.Add(key, by.asLong())));
    RaftSession<KvCommand, KvResult> session = sessions.current();
    return switch (name) {
      case "session" ->
          all(commands, each -> outcome(session.propose(key, each, DEADLINE), ChaosRoutes::sum));
      case "batch" ->
          outcome(
              session.proposeAll(key, commands, DEADLINE),
              results -> results.stream().map(ChaosRoutes::sum).toList());
      case "prepare" ->
          outcome(
              client.prepare(key, commands.get(0), Duration.ofMillis(millis), DEADLINE),
              Ticket::asText);
      case "commit" -> outcome(client.commit(Ticket.parse(ticket), DEADLINE), ChaosRoutes::kind);
      case "roll-back" ->
          outcome(client.rollBack(Ticket.parse(ticket), DEADLINE), ChaosRoutes::kind);
      case "set-timer" ->
          outcome(
              client.setTimer(key, TIMER, Instant.ofEpochMilli(millis), commands.get(0), DEADLINE),
              done -> true);
      case "cancel-timer" -> outcome(client.cancelTimer(key, TIMER, DEADLINE), pending -> pending);
      case "values" -> all(arguments.path("keys"), each -> value(each.asText()));
      case "stream" -> stream(arguments, Duration.ofMillis(millis));
      default -> throw new IllegalArgumentException("there is no call '" + name + "'");
    };
  }

  private static long sum(KvResult result) {
    return ((KvResult.Added) result).value();
  }

  private static String kind(TicketOutcome<KvResult> outcome) {
    return outcome.getClass().getSimpleName();
  }

  /** Makes all calls in their order, without waiting for any. */
  private static <T> CompletionStage<JsonNode> all(
      Iterable<T> arguments, Function<T, CompletionStage<JsonNode>> call) {
    CompletionStage<ArrayNode> answers =
        CompletableFuture.completedStage(Answers.object().arrayNode());
    for (T argument : arguments) {
      answers = answers.thenCombine(call.apply(argument), ArrayNode::add);
    }
    return answers.thenApply(array -> array);
  }

  private static <T> CompletionStage<JsonNode> outcome(
      CompletionStage<ProposalResult<T>> proposal, Function<T, Object> json) {
    return proposal.handle(
        (outcome, failure) -> {
          if (failure != null) {
            if (Answers.ofRefusal(failure).isEmpty()) {
              throw new CompletionException(Answers.cause(failure));
            }
            return Answers.object().put("rejected", failure.toString());
          }
          if (outcome instanceof ProposalResult.Committed<T> committed) {
            return Answers.object().putPOJO("result", json.apply(committed.result()));
          }
          return Answers.object()
              .put(
                  outcome instanceof ProposalResult.Rejected<T> ? "rejected" : "unknown",
                  outcome.toString());
        });
  }

  /** Reads a number, with the place of its last write. Gives an empty object if that is refused. */
  private CompletionStage<JsonNode> value(String key) {
    return client
        .read(key, new KvQuery.Get(key), ReadLevel.LINEARIZABLE)
        .thenApply(
            outcome -> {
              ObjectNode json = Answers.object();
              if (outcome instanceof ReadResult.Answered<KvResult> answered) {
                json.put("partition", answered.token().partition().value());
                if (answered.result() instanceof KvResult.Found found) {
                  json.put("value", Decimal.parse(found.value()).orElseThrow())
                      .put("index", found.index());
                }
              }
              return json;
            });
  }

  /**
   * Follows a partition for a while. A compacted log is the last element; a split or merge has only
   * a token.
   */
  private CompletionStage<JsonNode> stream(JsonNode arguments, Duration time) {
    Source<LogEvent<KvCommand>, ?> source =
        arguments.has("after")
            ? streams.eventsAfter(Token.parse(arguments.get("after").asText()))
            : streams.eventsFromStart(new PartitionId(arguments.get("partition").asLong()));
    ArrayNode elements = Answers.object().arrayNode();
    return source
        .take(MAX_ELEMENTS)
        .takeWithin(time)
        .runForeach(element -> describe(element, elements.addObject()), system)
        .handle(
            (done, failure) -> {
              if (failure != null && Answers.cause(failure) instanceof LogCompactedException gap) {
                elements.addObject().put("token", gap.earliest().asText()).put("compacted", true);
              } else if (failure != null && !isAbsent(Answers.cause(failure))) {
                throw new CompletionException(Answers.cause(failure));
              }
              return elements;
            });
  }

  /** True if the partition was merged away, or is a child that this node's map still lacks. */
  private static boolean isAbsent(Throwable failure) {
    return failure instanceof PartitionGoneException
        || (failure instanceof IllegalArgumentException
            && String.valueOf(failure.getMessage()).contains(" is none of "));
  }

  private static void describe(LogEvent<KvCommand> event, ObjectNode json) {
    json.put("token", event.token().asText());
    if (!(event instanceof Committed<KvCommand> element)) {
      return;
    }
    json.put("millis", element.timestamp().toEpochMilli())
        .put("key", element.commands().get(0).key());
    ArrayNode added = json.putArray("by");
    element
        .commands()
        .forEach(command -> added.add(command instanceof KvCommand.Add add ? add.by() : 0));
  }
}
