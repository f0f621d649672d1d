package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.nodesim.clients.ByMessage;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;

/** What a client makes of the encoded form of requests and results. */
record CodecStops(Visit visit, Writes writes) {

  private static final Class<?> WRONG = IllegalArgumentException.class;

  /** An id from {@code forCommand} covers each command, and a retry gets the first token. */
  void idsOfCommands() {
    String key = visit.oneOf(Clients.KEYS);
    Caller at = visit.caller();
    RaftClient<String, String, String> client = visit.get(at, () -> at.client(key));
    Writes.Write write = writes.to(key);
    RequestId id = RequestId.forCommand(write.entry());
    Token first = writes.applied(write, at, () -> client.proposeOnce(key, write.command(), id));
    Token again = writes.applied(write, at, () -> client.proposeOnce(key, write.command(), id));
    if (writes.hasFixedRanges() && again.generation() == first.generation()) {
      visit.expectEqual("the token of a retry", again, first);
    }
    String other = writes.never(key, "its request id had been used").command();
    Class<?> reused = RequestIdReusedException.class;
    visit.expectFailure("another command", reused, at, () -> client.proposeOnce(key, other, id));
    List<String> alone = List.of(write.command());
    visit.expectFailure("the same as a batch", reused, at, () -> client.proposeAll(key, alone, id));
    List<String> batch = List.of(writes.to(key).command(), writes.to(key).command());
    RequestId ofBatch = RequestId.forCommand(batch.get(0));
    writes.committed(at, () -> client.proposeAll(key, batch, ofBatch));
    List<String> changed = List.of(batch.get(0), other);
    visit.expectFailure(
        "another batch", reused, at, () -> client.proposeAll(key, changed, ofBatch));
    visit.expectFailure(
        "an empty id", WRONG, at, () -> client.proposeOnce(key, other, RequestId.of("", "")));
    PartitionId unknown = new PartitionId(1_000_000);
    visit.expectFailure(
        "a read of an unknown partition",
        WRONG,
        at,
        () -> client.read(unknown, key, ReadLevel.LINEARIZABLE, Visit.WITHIN));
    visit.expectFailure(
        "a view of a partition without a name",
        WRONG,
        at,
        () -> client.forPartition(first.partition()).propose(key, other));
  }

  /** A typed client also names the commands of its sessions, ids, tickets and timers. */
  void typeNames() {
    String key = writes.anyKey();
    Caller at = visit.caller();
    var typed = visit.get(at, () -> at.client(key).typed(command -> "type of " + command));
    List<Writes.Write> all =
        List.of(writes.to(key), writes.to(key), writes.to(key), writes.to(key));
    List<String> commands = all.stream().map(Writes.Write::command).toList();
    writes.committed(at, () -> typed.renewingSession().propose(key, commands.get(0)));
    writes.committed(
        at, () -> typed.proposeOnce(key, commands.get(1), RequestId.of(commands.get(1), "")));
    Ticket ticket =
        writes
            .committed(at, () -> typed.prepare(key, commands.get(2), Duration.ofDays(30)))
            .result();
    writes.committed(at, () -> at.client(key).commit(ticket));
    writes.committed(at, () -> typed.setTimer(key, "typed", Instant.EPOCH, commands.get(3)));
    for (Writes.Write write : all) {
      visit.await(write + " is applied", () -> writes.chronicle().resultOf(write.entry()) != null);
      visit.expectEqual(
          "the type name of " + write,
          writes.chronicle().contextOf(write.entry()).typeName(),
          Optional.of("type of " + write.command()));
    }
  }

  /** An unreadable command is not sent, and an unreadable result is never taken for a rejection. */
  void failingCodecs() {
    String key = visit.oneOf(Clients.KEYS);
    RemoteProcess at = visit.remote();
    Codec<String> text = Ledger.CODECS.command();
    var mute =
        visit.get(at, () -> at.remote().mainClient(new Codecs<>(new Unreadable(), text, text)));
    String unsent = writes.never(key, "its codec cannot read it back").command();
    RequestId id = RequestId.of(unsent, "");
    visit.expectFailure("an unreadable command", WRONG, at, () -> mute.propose(key, unsent));
    visit.expectFailure("the same with an id", WRONG, at, () -> mute.proposeOnce(key, unsent, id));
    Object refusal =
        visit.ask(
            at,
            () ->
                ByMessage.<ProposalResult<String>>ask(
                    visit.world(),
                    at.system(),
                    mute.ref(),
                    to -> RaftRequest.write(key, unsent, to)));
    writes.expectRejection("the same as a message", refusal, RejectCause.NOT_ENCODED);
    unreadableResults(at, key, text);
  }

  private void unreadableResults(RemoteProcess at, String key, Codec<String> text) {
    var deaf =
        visit.get(at, () -> at.remote().mainClient(new Codecs<>(text, text, new Unreadable())));
    String applied = writes.to(key).command();
    visit.expectFailure(
        "an unreadable result", IllegalStateException.class, at, () -> deaf.propose(key, applied));
    Writes.Write told = writes.to(key);
    ProposalResult<String> outcome =
        visit.ask(
            at,
            () ->
                ByMessage.ask(
                    visit.world(),
                    at.system(),
                    deaf.ref(),
                    to -> RaftRequest.write(key, told.command(), to)));
    writes.noteRejection(told, outcome);
    visit.need(
        outcome.equals(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST)),
        "a message with an unreadable result ends as " + outcome);
    ReadResult<String> answer =
        visit.ask(
            at,
            () ->
                ByMessage.ask(
                    visit.world(),
                    at.system(),
                    deaf.ref(),
                    to -> RaftRequest.read(key, key, ReadLevel.LINEARIZABLE, to)));
    writes.expectRejection("an unreadable answer", answer, RejectCause.ANSWER_UNREADABLE);
  }

  private static final class Unreadable implements Codec<String> {
    @Override
    public byte[] encode(String value) {
      return Ledger.CODECS.command().encode(value);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      throw new IllegalStateException("this codec reads nothing");
    }
  }
}
