package org.raftactors.cluster.nodesim.tour;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Committed;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.KeysApartException;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.nodesim.clients.ByMessage;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;

/** The promises of request ids, batches, sessions, tickets, timers and the client's guards. */
record RequestStops(Visit visit, Writes writes) {

  private static final Duration MONTH = Duration.ofDays(30);

  private static RequestId idOf(Writes.Write write, String content) {
    return RequestId.of(write.entry(), content.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> commands(List<Writes.Write> batch) {
    return batch.stream().map(Writes.Write::command).toList();
  }

  void ids() {
    String key = visit.oneOf(Clients.KEYS);
    Writes.Write first = writes.to(key);
    RequestId id = idOf(first, "one");
    Caller one = visit.caller();
    Caller other = visit.caller();
    writes.applied(first, one, () -> one.client(key).proposeOnce(key, first.command(), id));

    String again = writes.never(key, "its request id had been used").command();
    writes.applied(
        first, other, () -> other.client(key).proposeOnce(key, again, idOf(first, "one")));
    writes.applied(
        first,
        other,
        () -> tell(other, other.client(key), to -> RaftRequest.writeOnce(key, again, id, to)));
    RequestId reused = idOf(first, "other");
    visit.expectFailure(
        "an id with other content",
        RequestIdReusedException.class,
        other,
        () -> other.client(key).proposeOnce(key, again, reused));
    writes.expectRejection(
        "a message with a reused id",
        visit.ask(
            one,
            () -> tell(one, one.client(key), to -> RaftRequest.writeOnce(key, again, reused, to))),
        RejectCause.REQUEST_ID_REUSED);

    Writes.Write beside = writes.to(otherKey(key));
    writes.applied(
        beside, one, () -> one.client(key).proposeOnce(beside.key(), beside.command(), id));
  }

  private String otherKey(String key) {
    return visit.oneOf(Clients.KEYS.stream().filter(each -> !each.equals(key)).toList());
  }

  private CompletionStage<ProposalResult<String>> tell(
      Caller at,
      RaftClient<String, String, String> client,
      Function<ActorRef<ProposalResult<String>>, RaftRequest<String, String, String>> request) {
    return ByMessage.ask(visit.world(), at.system(), client.ref(), request);
  }

  void batches() {
    String key = writes.anyKey();
    Caller at = visit.caller();
    List<Writes.Write> batch = List.of(writes.to(key), writes.to(key), writes.to(key));
    RequestId id = RequestId.of(batch.get(0).entry(), "");
    for (Caller each : List.of(at, visit.caller())) {
      expectAtomic(batch, each, () -> each.client(key).proposeAll(key, commands(batch), id));
    }
    List<Writes.Write> next = List.of(writes.to(key), writes.to(key));
    expectAtomic(next, at, () -> at.client(key).renewingSession().proposeAll(key, commands(next)));
    if (writes.hasFixedRanges()) {
      batchOfTwoKeys(at, visit.oneOf(Clients.KEYS));
    }
  }

  private void batchOfTwoKeys(Caller at, String key) {
    List<String> keys = List.of(key, otherKey(key));
    boolean areTogether = SecondLedger.holds(writes.ownerOf(at, key), keys.get(1));
    List<Writes.Write> batch =
        keys.stream()
            .map(each -> areTogether ? writes.to(each) : writes.never(each, "its keys are apart"))
            .toList();
    RequestId id = RequestId.of(batch.get(0).entry(), "");
    boolean inSession = visit.inOneOf(2);
    Supplier<CompletionStage<ProposalResult<List<String>>>> call =
        () ->
            inSession
                ? at.client(key).renewingSession().proposeAll(keys, commands(batch), Visit.WITHIN)
                : at.client(key).proposeAll(keys, commands(batch), id, Visit.WITHIN);
    if (areTogether) {
      expectAtomic(batch, at, call);
    } else {
      visit.expectFailure("a batch for two partitions", KeysApartException.class, at, call);
    }
  }

  private void expectAtomic(
      List<Writes.Write> batch,
      Caller at,
      Supplier<CompletionStage<ProposalResult<List<String>>>> call) {
    List<String> results = writes.committed(at, call).result();
    visit.expectEqual("the number of results of " + batch, results.size(), batch.size());
    for (int i = 0; i < batch.size(); i++) {
      writes.expectResult(batch.get(i), results.get(i));
      Chronicle.Context context = contextOf(batch.get(i));
      visit.expectEqual(
          "the index, place and size of the entry of " + batch.get(i),
          List.of(context.index(), context.place(), context.commands()),
          List.of(contextOf(batch.get(0)).index(), i, batch.size()));
    }
  }

  private Chronicle.Context contextOf(Writes.Write write) {
    return writes.chronicle().contextOf(write.entry());
  }

  /** A session that is closed with commands in flight still applies them, in their order. */
  void sessions() {
    String key = writes.anyKey();
    Caller at = visit.caller();
    RaftSession<String, String> session = visit.get(at, () -> at.client(key).renewingSession());
    List<Writes.Write> queue = List.of(writes.to(key), writes.to(key), writes.to(key));
    List<CompletionStage<ProposalResult<String>>> outcomes =
        visit.get(
            at,
            () -> {
              try (session) {
                return queue.stream().map(each -> session.propose(key, each.command())).toList();
              }
            });
    long last = 0;
    for (int i = 0; i < queue.size(); i++) {
      CompletionStage<ProposalResult<String>> outcome = outcomes.get(i);
      writes.applied(queue.get(i), at, () -> outcome);
      long length = writes.chronicle().resultOf(queue.get(i).entry()).length();
      visit.expect(length > last, queue.get(i) + " has overtaken an earlier command");
      last = length;
    }
    String late = writes.never(key, "its session was closed").command();
    visit.expectFailure(
        "a closed session", IllegalStateException.class, at, () -> session.propose(key, late));
  }

  void tickets() {
    String key = writes.anyKey();
    Caller at = visit.caller();
    Writes.Write wanted = writes.never(key, "nobody has committed its ticket");
    Ticket first = prepare(at, wanted, MONTH);
    Ticket second = prepare(at, writes.never(key, "its ticket was rolled back"), MONTH);
    visit.expect(first.compareTo(second) < 0, second + " is not later than " + first);
    visit.expectEqual("the parsed ticket", Ticket.parse(first.asText()), first);

    writes.chronicle().allow(wanted.entry());
    TicketOutcome<String> outcome = decide(key, first, true);
    var applied = new TicketOutcome.Applied<>(writes.chronicle().resultOf(wanted.entry()));
    visit.expectEqual("a committed ticket", outcome, applied);
    visit.expectEqual("its later rollback", decide(key, first, false), applied);
    visit.expectEqual("a rollback", decide(key, second, false), new TicketOutcome.RolledBack<>());
    visit.expectEqual(
        "a later commit", decide(key, second, true), new TicketOutcome.RolledBack<>());
    Ticket madeUp = new Ticket(first.position(), first.stamp(), first.nonce() + 1);
    visit.expectEqual(
        "a made-up ticket", decide(key, madeUp, true), new TicketOutcome.NotFound<>());
    expiry(at, key);
  }

  /** The log's own time decides, which may run slower than the clocks. */
  private void expiry(Caller at, String key) {
    Duration life = Duration.ofMillis(20);
    Ticket brief = prepare(at, writes.never(key, "its ticket had expired"), life);
    Writes.Write before = writes.to(key);
    writes.plain(before);
    Instant end = contextOf(before).timestamp().plus(life);
    visit.await(
        "the time of the log goes on",
        () -> {
          Writes.Write after = writes.to(key);
          writes.plain(after);
          return contextOf(after).timestamp().isAfter(end);
        });
    visit.expectEqual("an old ticket", decide(key, brief, true), new TicketOutcome.Expired<>());
  }

  private Ticket prepare(Caller at, Writes.Write write, Duration life) {
    return writes
        .committed(at, () -> at.client(write.key()).prepare(write.key(), write.command(), life))
        .result();
  }

  private TicketOutcome<String> decide(String key, Ticket ticket, boolean commits) {
    Caller at = visit.caller();
    return writes
        .committed(
            at, () -> commits ? at.client(key).commit(ticket) : at.client(key).rollBack(ticket))
        .result();
  }

  void timers() {
    String key = visit.oneOf(Clients.KEYS);
    String name = "timer " + visit.newNumber();
    writes.plain(writes.to(key));
    Instant far = writes.chronicle().lastTimeOf(key).plus(MONTH);
    set(name, far, writes.never(key, "its timer was cancelled"));
    visit.expect(!cancel(otherKey(key), name), "another key has cancelled the timer");
    visit.expect(!cancel(key, name + "?"), "another name has cancelled the timer");
    visit.expect(cancel(key, name), "a pending timer is not found");
    visit.expect(!cancel(key, name), "a cancelled timer is still pending");

    set(name, far, writes.never(key, "its timer was replaced"));
    Writes.Write due = writes.to(key);
    set(name, Instant.EPOCH, due);
    visit.await("a due timer fires", () -> writes.chronicle().resultOf(due.entry()) != null);
    visit.expect(!cancel(key, name), "a replaced or fired timer is still pending");
  }

  private void set(String name, Instant due, Writes.Write write) {
    Caller at = visit.caller();
    String key = write.key();
    writes.committed(at, () -> at.client(key).setTimer(key, name, due, write.command()));
  }

  private boolean cancel(String key, String name) {
    Caller at = visit.caller();
    return writes.committed(at, () -> at.client(key).cancelTimer(key, name)).result();
  }

  /** Each way without a key must reach the key that the codecs name. */
  void keysOfCodecs() {
    String key = visit.oneOf(Clients.KEYS);
    Caller at = visit.caller();
    var codecs = Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], query -> query);
    RaftClient<String, String, String> client =
        visit.get(
            at,
            () ->
                at instanceof NodeProcess node
                    ? node.node().client(RaftApplication.of(codecs, node.application().factory()))
                    : ((RemoteProcess) at).remote().mainClient(codecs));
    List<Function<String, CompletionStage<ProposalResult<String>>>> ways =
        List.of(
            client::propose,
            command -> client.proposeOnce(command, RequestId.of(command, "")),
            command -> client.renewingSession().propose(command),
            command -> tell(at, client, to -> RaftRequest.write(command, to)),
            command -> tell(at, client, to -> RaftRequest.writeInOrder(command, to)),
            command ->
                tell(
                    at,
                    client,
                    to -> RaftRequest.writeOnce(command, RequestId.of(command, ""), to)));
    for (var way : ways) {
      Writes.Write write = writes.to(key);
      writes.applied(write, at, () -> way.apply(write.command()));
    }
    String value = writes.chronicle().value(key);
    List<Supplier<CompletionStage<ReadResult<String>>>> reads =
        List.of(
            () -> client.read(key, ReadLevel.LINEARIZABLE),
            () ->
                ByMessage.ask(
                    visit.world(), at.system(), client.ref(), to -> RaftRequest.read(key, to)));
    for (var read : reads) {
      String seen = writes.answered(visit.ask(at, read)).result();
      visit.expect(seen.startsWith(value), "a read of " + key + " gives " + seen);
    }
    String stray = writes.never(otherKey(key), "it was sent under another key").command();
    visit.expectFailure(
        "a wrong key", IllegalArgumentException.class, at, () -> client.propose(key, stray));
    writes.expectRejection(
        "a message with a wrong key",
        visit.ask(at, () -> tell(at, client, to -> RaftRequest.write(key, stray, to))),
        RejectCause.WRONG_KEY);
  }

  void guards() {
    String key = visit.oneOf(Clients.KEYS);
    Caller at = visit.caller();
    RaftClient<String, String, String> client = visit.get(at, () -> at.client(key));
    String command = writes.never(key, "its call was wrong").command();
    Class<?> wrong = IllegalArgumentException.class;
    if (!(at instanceof NodeProcess node
        && node.application().codecs().keyOfCommand(command).isPresent())) {
      visit.expectFailure("no key", wrong, at, () -> client.propose(command));
    }
    visit.expectFailure("no time", wrong, at, () -> client.propose(key, command, Duration.ZERO));
    visit.expectFailure("no life", wrong, at, () -> client.prepare(key, command, Duration.ZERO));
    long most = at.system().settings().config().getBytes("raft-actors.partition.max-entry-bytes");
    Object large = visit.ask(at, () -> client.propose(key, command + "-".repeat((int) most)));
    visit.expect(large instanceof Rejection, "a command above the limit is not rejected");
    visit.need(((Rejection) large).reason() == RejectReason.TOO_LARGE, "it ends as " + large);

    Token real = writes.plain(writes.to(key));
    visit.expectEqual("the parsed token", Token.parse(real.asText()), real);
    if (writes.hasFixedRanges()) {
      Token ahead =
          new Token(real.partition(), real.generation(), real.term(), real.index() + 100_000);
      writes.expectRejection(
          "a read with a token from the future",
          visit.ask(at, () -> client.read(key, key, ReadLevel.atLeast(ahead))),
          RejectCause.FOREIGN_TOKEN);
    }
  }

  /** Streams show each entry with its token, its type names and all commands of its batch. */
  void streams() {
    String key = writes.anyKey();
    Caller at = visit.caller();
    Caller writer = visit.caller();
    Token start = writes.plain(writes.to(key));
    var after =
        visit.run(at, () -> at.streams(key).after(start).filter(each -> isOf(key, each)).take(2));
    var fromNow = visit.run(at, () -> at.streams(key).fromNow(start.partition()).take(1));
    RaftClient<String, String, String> typed =
        visit.get(writer, () -> writer.client(key).typed(command -> "type of " + command));
    Writes.Write single = writes.to(key);
    Token first = writes.applied(single, writer, () -> typed.propose(key, single.command()));
    visit.expectEqual(
        "the type name", contextOf(single).typeName(), Optional.of("type of " + single.command()));
    List<String> batch = commands(List.of(writes.to(key), writes.to(key)));
    RequestId id = RequestId.of(batch.get(0), "");
    Token second = writes.committed(writer, () -> typed.proposeAll(key, batch, id)).token();
    visit.expectEqual(
        "the stream after " + start,
        visit.answer(at, after),
        List.of(typed(first, List.of(single.command())), typed(second, batch)));

    visit.await("a stream of new entries emits", () -> fromNow.isDone() || writesAgain(key));
    Token newest = visit.answer(at, fromNow).get(0).token();
    visit.expect(newest.index() > start.index(), "a stream of new entries emits " + newest);
  }

  private boolean writesAgain(String key) {
    writes.plain(writes.to(key));
    return false;
  }

  /** A client of the storm may still commit a ticket, or retry a write, with the same key. */
  private boolean isOf(String key, Committed<String> entry) {
    return entry
        .commands()
        .get(0)
        .matches(key + " " + writes.chronicle().cluster() + Writes.OWN_NUMBER);
  }

  private Committed<String> typed(Token token, List<String> commands) {
    return new Committed<>(
        token,
        writes.chronicle().timeOf(commands.get(0).split(" ", 2)[1]),
        commands,
        commands.stream().map(each -> Optional.of("type of " + each)).toList());
  }
}
