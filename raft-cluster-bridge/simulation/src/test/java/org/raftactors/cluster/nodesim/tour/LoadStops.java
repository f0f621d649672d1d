package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.store.StoreDevice;
import org.raftactors.internal.core.once.TableUsage;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.Monitor;

/** Requests beyond the room of a client, of a leader, and of a node's tables. */
record LoadStops(Visit visit, Writes writes, Roles roles) {

  private static final Duration MONTH = Duration.ofDays(30);

  /** Each kind of request counts towards both bounds of a client, and gives its room back. */
  void bounds() {
    visit.withRemote(
        Map.of(
            "raft-actors.node.client.max-in-flight", 8,
            "raft-actors.node.client.max-in-flight-bytes", 1_000),
        this::bounds);
  }

  private void bounds(RemoteProcess at) {
    String key = visit.oneOf(Clients.KEYS);
    RaftClient<String, String, String> client = at.client(key);
    RaftSession<String, String> session = visit.get(at, client::renewingSession);
    writes.committed(at, () -> session.propose(key, writes.to(key).command()));
    Supplier<String> large = () -> writes.to(key).command() + "-".repeat(300);
    burst(at, 8, 10, () -> client.read(key, key, ReadLevel.LINEARIZABLE));
    burst(at, 3, 4, () -> client.propose(key, large.get()));
    burst(at, 3, 4, () -> session.propose(key, large.get()));
    burst(at, 8, 10, () -> client.cancelTimer(key, "none"));
    burst(at, 8, 10, () -> client.read(key, key, ReadLevel.LINEARIZABLE));
  }

  /** Makes more calls at once than fit into a bound with its reserve. */
  private void burst(Caller at, int fit, int fitWithReserve, Supplier<CompletionStage<?>> call) {
    List<CompletionStage<?>> outcomes =
        visit.get(at, () -> Stream.generate(call).limit(fitWithReserve + 2L).toList());
    for (int i = 0; i < outcomes.size(); i++) {
      CompletionStage<?> stage = outcomes.get(i);
      Object outcome = visit.ask(at, () -> stage);
      String text = "request " + i + " of a burst ends as " + outcome;
      if (i < fit) {
        visit.need(
            outcome instanceof ProposalResult.Committed || outcome instanceof ReadResult.Answered,
            text);
      } else if (i >= fitWithReserve) {
        writes.expectRejection(text, outcome, RejectCause.PARTITION_BACKLOG);
      }
    }
  }

  /**
   * A client retries the proposals that an overloaded leader refuses, and a session keeps its
   * order.
   */
  void leader() {
    String key = visit.oneOf(Clients.KEYS);
    NodeProcess at = visit.node();
    ClusterPartition partition = writes.ownerOf(at, key);
    if (!roles.isSettled(at) || Roles.voters(partition).size() < 2) {
      return;
    }
    RaftSession<String, String> session =
        visit.inOneOf(2) ? visit.get(at, at.client(key)::renewingSession) : null;
    List<Writes.Write> queue = new ArrayList<>();
    List<CompletionStage<ProposalResult<String>>> outcomes = new ArrayList<>();
    Supplier<CompletionStage<ProposalResult<String>>> next =
        () -> {
          Writes.Write write = writes.to(key);
          queue.add(write);
          outcomes.add(
              session == null
                  ? at.client(key).propose(key, write.command(), Visit.WITHIN)
                  : session.propose(key, write.command()));
          return outcomes.get(outcomes.size() - 1);
        };
    writes.committed(at, next);
    NodeId leader = visit.oneOf(roles.leaderOf(partition.id()).stream().toList());
    long refusals = refusalsWhileFollowersHang(at, partition, leader, next);
    int longest = 0;
    for (int i = 0; i < queue.size(); i++) {
      CompletionStage<ProposalResult<String>> outcome = outcomes.get(i);
      writes.applied(queue.get(i), at, () -> outcome);
      int length = writes.chronicle().resultOf(queue.get(i).entry()).length();
      visit.expect(session == null || length > longest, queue.get(i) + " has overtaken a command");
      longest = length;
    }
    writes.committed(at, next);
    if (refusals > 0) { // A refusal depends on the leader's estimate, so it is not demanded.
      visit.world().count(Visit.counterOf("leader overloaded"));
    }
  }

  /** The disks hang for longer than {@code max-queue-time}, and too briefly to count as bad. */
  private long refusalsWhileFollowersHang(
      Caller at, ClusterPartition partition, NodeId leader, Supplier<?> next) {
    Monitor monitor = Monitor.get(roles.machineOf(leader).process().system());
    long before = monitor.rejections(RejectReason.OVERLOADED);
    List<StoreDevice> disks =
        Roles.voters(partition).stream()
            .filter(each -> !each.equals(leader))
            .map(each -> roles.machineOf(each).device())
            .toList();
    disks.forEach(StoreDevice::hang);
    try {
      visit.get(at, () -> Stream.generate(next).limit(36).toList());
      visit.world().runFor(Duration.ofMillis(600));
      visit.get(at, () -> Stream.generate(next).limit(8).toList());
      visit.world().runFor(Duration.ofMillis(100));
    } finally {
      disks.forEach(StoreDevice::resume);
    }
    return monitor.rejections(RejectReason.OVERLOADED) - before;
  }

  /**
   * A large ticket uses up the budget of one voter's node. The stop first takes nearly all of that
   * budget, as the replica of another partition would.
   */
  void budget() {
    String key = visit.oneOf(Clients.KEYS);
    if (!roles.isSettled(visit.node())) {
      return;
    }
    Caller at = visit.caller();
    NodeId voter = visit.oneOf(Roles.voters(writes.ownerOf(at, key)));
    TableBudget budget = TableBudget.get(roles.machineOf(voter).process().system());
    RaftClient<String, String, String> client = visit.get(at, () -> at.client(key));
    TableBudget.Share other = budget.join();
    try {
      other.hold(new TableUsage(0, 0, 0, 0, budget.bytes() - budget.usedBytes() - 20_000, 0));
      RaftSession<String, String> session = visit.get(at, client::renewingSession);
      writes.committed(at, () -> session.propose(key, command(key)));
      Writes.Write known = writes.to(key);
      RequestId id = RequestId.of(known.entry(), "");
      writes.applied(known, at, () -> client.proposeOnce(key, known.command(), id));
      Instant far = writes.chronicle().lastTimeOf(key).plus(MONTH);
      writes.committed(at, () -> client.setTimer(key, "budget", far, command(key)));
      String large = command(key) + "-".repeat(50_000);
      Ticket ticket = writes.committed(at, () -> client.prepare(key, large, MONTH)).result();
      awaitNewIds(at, key, false);
      refuseNewRecords(at, client, key);
      writes.applied(known, at, () -> client.proposeOnce(key, known.command(), id));
      writes.committed(at, () -> session.propose(key, command(key)));
      writes.plain(writes.to(key));
      visit.need(
          writes.committed(at, () -> client.cancelTimer(key, "budget")).result(),
          "a pending timer is not found");
      writes.committed(at, () -> client.rollBack(ticket));
      awaitNewIds(at, key, true);
      visit.world().count(Visit.counterOf("budget used up"));
    } finally {
      other.leave();
    }
  }

  private String command(String key) {
    return writes.to(key).command();
  }

  /** Cancelling a timer that is not pending needs a new id, and writes no command. */
  private void awaitNewIds(Caller at, String key, boolean areTaken) {
    for (int left = 10; left > 0; left--) {
      Object outcome = visit.ask(at, () -> at.client(key).cancelTimer(key, "none"));
      if (areTaken ? outcome instanceof ProposalResult.Committed : isOverBudget(outcome)) {
        return;
      }
      visit.world().runFor(Duration.ofSeconds(1));
    }
    visit.need(false, "new ids are still " + (areTaken ? "refused" : "taken"));
  }

  private static boolean isOverBudget(Object outcome) {
    return outcome instanceof Rejection no && no.cause().equals(RejectCause.TABLE_BUDGET_FULL);
  }

  /** A new leader may not know yet that a follower has no room, so a commit is no wrong answer. */
  private void refuseNewRecords(Caller at, RaftClient<String, String, String> client, String key) {
    for (String kind : List.of("id", "session", "ticket", "timer")) {
      Writes.Write write = writes.to(key);
      String command = write.command();
      Supplier<CompletionStage<?>> call =
          () ->
              switch (kind) {
                case "id" -> client.proposeOnce(key, command, RequestId.of(command, ""));
                case "session" -> client.renewingSession().propose(key, command);
                case "ticket" -> client.prepare(key, command, MONTH);
                default -> client.setTimer(key, "refused", Instant.EPOCH, command);
              };
      Object outcome = visit.ask(at, () -> call.get().thenApply(Object.class::cast));
      writes.noteRejection(write, outcome);
      boolean needsNoRoom = kind.equals("id") && roles.sets(Recording.SETTING); // It becomes a row.
      visit.need(
          needsNoRoom ? outcome instanceof ProposalResult.Committed : isOverBudget(outcome),
          "a new " + kind + " beyond the budget ends as " + outcome);
      if (needsNoRoom) {
        writes.applied(
            write, at, () -> client.proposeOnce(key, command, RequestId.of(command, "")));
      }
    }
  }
}
