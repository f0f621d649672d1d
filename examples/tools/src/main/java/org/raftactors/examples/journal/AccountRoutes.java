package org.raftactors.examples.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.query.javadsl.RaftReadJournal;

/**
 * The routes of the workload. Each request has a thread.
 *
 * <ul>
 *   <li>{@code /append/ID/AFTER/TOKEN/COUNT/BYTES/DELETES} answers with the account's history.
 *   <li>{@code /live/OFFSET} and {@code /current/OFFSET} stream a line for each event. A live
 *       stream sends empty lines while it waits, and a current stream ends with the line {@code
 *       end}.
 *   <li>{@code /members} counts the members of the Pekko cluster that are up and reachable.
 * </ul>
 */
final class AccountRoutes implements HttpHandler {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;

  AccountRoutes(ActorSystem<?> system) {
    this.system = system;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      List<String> path = List.of(exchange.getRequestURI().getPath().substring(1).split("/", -1));
      switch (path.get(0)) {
        case "append" -> append(exchange, path);
        case "live", "current" ->
            stream(exchange, path.get(0).equals("live"), Long.parseLong(path.get(1)));
        case "members" -> answer(exchange, 200, Long.toString(members()));
        default -> answer(exchange, 404, "There is no such route.");
      }
    }
  }

  private void append(HttpExchange exchange, List<String> path) throws IOException {
    try {
      History history =
          ClusterSharding.get(system)
              .entityRefFor(Account.TYPE, path.get(1))
              .<History>ask(
                  replyTo ->
                      new Account.Append(
                          Long.parseLong(path.get(2)),
                          Long.parseLong(path.get(3)),
                          Integer.parseInt(path.get(4)),
                          Integer.parseInt(path.get(5)),
                          Boolean.parseBoolean(path.get(6)),
                          replyTo),
                  TIMEOUT)
              .toCompletableFuture()
              .join();
      answer(exchange, 200, history.events() + " " + history.hash());
    } catch (CompletionException e) {
      answer(exchange, 504, "The account has not answered.");
    }
  }

  private void stream(HttpExchange exchange, boolean live, long from) throws IOException {
    RaftReadJournal journal =
        PersistenceQuery.get(system)
            .getReadJournalFor(RaftReadJournal.class, "raft-actors.persistence.replicated.query");
    int last = Persistence.get(system).numberOfSlices() - 1;
    Source<EventEnvelope<Account.Booked>, NotUsed> events =
        live
            ? journal.eventsBySlices(Account.TYPE.name(), 0, last, Offset.sequence(from))
            : journal.currentEventsBySlices(Account.TYPE.name(), 0, last, Offset.sequence(from));
    SinkQueueWithCancel<String> lines =
        events
            .map(AccountRoutes::line)
            .groupedWithin(200, Duration.ofMillis(100))
            .map(group -> group.stream().collect(Collectors.joining()))
            .concatLazy(Source.single("end\n"))
            .keepAlive(Duration.ofSeconds(1), () -> "\n")
            .runWith(Sink.queue(), system);
    try {
      exchange.sendResponseHeaders(200, 0);
      OutputStream out = exchange.getResponseBody();
      for (var next = lines.pull().toCompletableFuture().join();
          next.isPresent();
          next = lines.pull().toCompletableFuture().join()) {
        out.write(next.get().getBytes(UTF_8));
        out.flush();
      }
    } catch (CompletionException e) {
      system.log().warn("The query of the projection has failed.", e.getCause());
    } finally {
      lines.cancel();
    }
  }

  private static String line(EventEnvelope<Account.Booked> envelope) {
    Account.Booked event = envelope.event();
    return ((Sequence) envelope.offset()).value()
        + " "
        + envelope.persistenceId().substring(Account.TYPE.name().length() + 2)
        + " "
        + envelope.sequenceNr()
        + " "
        + event.checkedToken()
        + " "
        + event.hash()
        + " "
        + event.filling().length
        + "\n";
  }

  private long members() {
    var state = Cluster.get(system).state();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .filter(member -> !state.getUnreachable().contains(member))
        .count();
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
