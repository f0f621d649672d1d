package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.LogCompactedException;
import org.raftactors.LogEvent;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.WebCall;

/**
 * Lets {@code chaos} call what the service has no routes for: sessions, batches, tickets, timers,
 * streams, transfers of leadership and the full load. Each call is a {@code POST /chaos/NAME} with
 * its arguments in JSON, and each command an addition. An outcome is an object with one field:
 * {@code result}, {@code rejected} or {@code unknown}.
 */
final class ChaosRoutes {

  /** Longer than most faults, and shorter than the caller waits. */
  private static final Duration DEADLINE = Duration.ofSeconds(25);

  /** A bulk load that would rather wait than be refused as overload names a long deadline. */
  private static final Duration FLOOD_DEADLINE = Duration.ofHours(1);

  private static final Duration TRANSFER_WAIT = Duration.ofSeconds(5);
  private static final int MAX_ELEMENTS = 2_000;
  private static final Set<String> ARGUMENTS =
      Set.of("key", "keys", "by", "millis", "ticket", "partition", "after");
  private static final String TIMER = "chaos";

  private final ActorSystem<?> system;
  private final RaftNode node;
  private final RaftClient<KvCommand, KvQuery, KvResult> client;
  private final RaftSession<KvCommand, KvResult> session;
  private final RaftSession<KvCommand, KvResult> floodSession;
  private final RaftStreams<KvCommand> streams;
  private final Map<String, ChaosFlood> floods = new ConcurrentHashMap<>();

  ChaosRoutes(ActorSystem<?> system, RaftClient<KvCommand, KvQuery, KvResult> client) {
    this.node = RaftNode.get(system);
    this.system = system;
    this.client = client;
    this.session = client.renewingSession();
    this.floodSession = client.renewingSession();
    this.streams = node.streams(KvMachines.application(system));
  }

  CompletionStage<WebReply> answer(WebCall request) {
    JsonNode arguments = JsonBody.parse(ByteString.fromArrayUnsafe(request.body()), ARGUMENTS);
    return call(request.path("name"), arguments).thenApply(json -> Answers.json(200, json));
  }

  private CompletionStage<JsonNode> call(String name, JsonNode arguments) {
    String key = arguments.path("key").asText();
    String ticket = arguments.path("ticket").asText();
    long millis = arguments.path("millis").asLong();
    List<KvCommand> commands = new ArrayList<>();
    arguments.path("by").forEach(by -> commands.add(new KvCommand.Add(key, by.asLong())));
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
      case "flood" -> CompletableFuture.completedStage(flood(key, arguments));
      case "transfer" -> transfer(new PartitionId(arguments.path("partition").asLong()));
      case "stream" -> stream(arguments, Duration.ofMillis(millis));
      default -> throw new IllegalArgumentException("there is no call '" + name + "'");
    };
  }

  /**
   * Starts a flood if its keys are given, lets it run for a time, and reports on it. Gives an empty
   * object for one that has ended with an earlier process.
   */
  private JsonNode flood(String name, JsonNode arguments) {
    if (arguments.has("keys")) {
      List<String> keys = new ArrayList<>();
      List<Long> amounts = new ArrayList<>();
      arguments.get("keys").forEach(each -> keys.add(each.asText()));
      arguments.path("by").forEach(each -> amounts.add(each.asLong()));
      if (amounts.isEmpty()) {
        throw new IllegalArgumentException("a flood needs at least one amount in 'by'");
      }
      floods.putIfAbsent(
          name,
          new ChaosFlood(
              each -> floodSession.propose(each.key(), each, FLOOD_DEADLINE), keys, amounts));
    }
    ChaosFlood flood = floods.get(name);
    if (flood == null) {
      return Answers.object();
    }
    flood.runFor(Duration.ofMillis(arguments.path("millis").asLong()));
    return flood
        .report()
        .put("slowestMs", flood.slowestMillis())
        .put("pid", ProcessHandle.current().pid());
  }

  /** Has the replica here hand over. The result is true if another one leads now. */
  private CompletionStage<JsonNode> transfer(PartitionId partition) {
    ActorRef<RaftPartition.Command> replica = node.partition(partition).orElse(null);
    if (replica == null) {
      return CompletableFuture.completedStage(Answers.object().put("result", false));
    }
    return AskPattern.<RaftPartition.Command, TransferOutcome>ask(
            replica,
            replyTo -> new TransferLeadership(Optional.empty(), replyTo),
            TRANSFER_WAIT,
            system.scheduler())
        .handle(
            (outcome, silence) -> Answers.object().put("result", outcome == TransferOutcome.DONE));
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
   * a token. Commands whose keys begin with {@code key} are left out, but for the token of the
   * last.
   */
  private CompletionStage<JsonNode> stream(JsonNode arguments, Duration time) {
    Source<LogEvent<KvCommand>, ?> source =
        arguments.has("after")
            ? streams.eventsAfter(Token.parse(arguments.get("after").asText()))
            : streams.eventsFromStart(new PartitionId(arguments.get("partition").asLong()));
    ArrayNode elements = Answers.object().arrayNode();
    String leftOut = arguments.path("key").asText();
    AtomicReference<@Nullable LogEvent<KvCommand>> last = new AtomicReference<>();
    return source
        .takeWithin(time)
        .filter(
            event -> {
              boolean isLeftOut = isLeftOut(event, leftOut);
              last.set(isLeftOut ? event : null);
              return !isLeftOut;
            })
        .take(MAX_ELEMENTS)
        .runForeach(element -> describe(element, elements.addObject()), system)
        .handle(
            (done, failure) -> {
              LogEvent<KvCommand> passed = last.get();
              // A full answer may have dropped an element before that one.
              if (passed != null && elements.size() < MAX_ELEMENTS) {
                elements.addObject().put("token", passed.token().asText());
              }
              if (failure != null && Answers.cause(failure) instanceof LogCompactedException gap) {
                elements.addObject().put("token", gap.earliest().asText()).put("compacted", true);
              } else if (failure != null
                  && !isAbsent(Answers.cause(failure))
                  && !hasStopped(Answers.cause(failure))) {
                throw new CompletionException(Answers.cause(failure));
              }
              return elements;
            });
  }

  private static boolean isLeftOut(LogEvent<KvCommand> event, String prefix) {
    return !prefix.isEmpty()
        && event instanceof Committed<KvCommand> element
        && element.commands().get(0).key().startsWith(prefix);
  }

  /** True if the partition was merged away, or is a child that this node's map still lacks. */
  private static boolean isAbsent(Throwable failure) {
    return failure instanceof PartitionGoneException
        || (failure instanceof IllegalArgumentException
            && String.valueOf(failure.getMessage()).contains(" is none of "));
  }

  /** True if the stream has ended with its node, which serves HTTP for a moment longer. */
  private static boolean hasStopped(Throwable failure) {
    return failure instanceof IllegalStateException
        && String.valueOf(failure.getMessage()).endsWith(" has stopped");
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
