package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.judges.CallOrder;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.Linearizability;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.judges.StaleReads;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.testkit.linearizability.History;

/** The applications' requests through the real clients, recorded for the judges. */
public final class Clients {

  public static final List<String> KEYS = IntStream.range(0, 16).mapToObj(i -> "k" + i).toList();

  private static final List<ReadLevel> STALE =
      List.of(ReadLevel.stale(Duration.ofSeconds(2)), ReadLevel.stale(Duration.ofMillis(300)));

  /** The last acknowledged write of a key. */
  private record Written(Token token, String value) {}

  private final Calls calls;
  private final World world;
  private final Chronicle chronicle;
  private final Linearizability linearizability;
  private final RandomGenerator random;
  private final Map<String, RaftSession<String, String>> sessions = new HashMap<>();
  private final Map<String, Written> written = new HashMap<>();
  private final List<String> keys;
  private final boolean hosted;
  private final boolean strays;
  private final ProjectedCopy copy;
  private final Tickets tickets;
  private final Timers timers;
  private final ByMessage messages;
  private final PartitionReads partitions;
  private final Backups backups;
  private final Optional<Payments> payments;
  private final Optional<Letters> letters;
  private final Optional<Flows> flows;
  private final Bursts bursts;
  private final Waits waits;
  private final Resumption resumption;
  private final RandomGenerator bounds;
  private final List<Projection> projections = new ArrayList<>();
  private boolean loading;

  /** Creates the clients of one cluster, whose serving machines the supplier lists. */
  public Clients(
      Site site,
      Chronicle chronicle,
      Linearizability linearizability,
      Supplier<List<Machine>> nodes) {
    this.calls = new Calls(site, chronicle, linearizability, nodes);
    this.world = site.world();
    this.chronicle = chronicle;
    this.linearizability = linearizability;
    this.random = calls.random;
    this.keys = keys(site);
    this.hosted = random.nextInt(3) > 0;
    this.strays = site.shape().settings().containsKey(OnDisk.REFUSALS);
    this.copy = new ProjectedCopy(calls);
    this.tickets = new Tickets(calls);
    this.timers = new Timers(calls);
    this.messages = new ByMessage(world);
    this.partitions = new PartitionReads(calls);
    this.backups = new Backups(calls);
    this.payments =
        site.shape().settings().containsKey(Bank.SETTING)
            ? Optional.of(new Payments(site, calls, backups))
            : Optional.empty();
    Map<String, Object> settings = site.shape().settings();
    this.letters = WithOutbox.isIn(settings) ? Optional.of(new Letters(calls)) : Optional.empty();
    boolean drawsFlows = hosted && world.random("use of flows").nextBoolean();
    this.flows =
        (boolean) settings.getOrDefault(Flows.SETTING, drawsFlows)
            ? Optional.of(new Flows(calls, this::write))
            : Optional.empty();
    this.bursts =
        new Bursts(
            calls,
            keys,
            hosted
                ? List.of(this::write, this::write, this::writeInSession, this::writeInOrder)
                : List.of(this::write));
    this.waits = new Waits(calls, settings, this::write);
    // The judges of the archive and of the outbox expect progress in each calm.
    boolean mayStayHeld =
        WithCalls.isIn(settings) && letters.isEmpty() && !settings.containsKey(WithArchive.SETTING);
    this.resumption = new Resumption(calls, !mayStayHeld);
    this.bounds = world.random("bounds of stale reads in " + chronicle.cluster());
    for (int left = random.nextInt(3); left > 0; left--) {
      projections.add(new Projection(calls, partitions, anyKey()));
    }
    next();
  }

  /** Returns the keys of all applications that the nodes of a site run. */
  public static List<String> keys(Site site) {
    return SecondLedger.isIn(site.shape().settings())
        ? Stream.concat(KEYS.stream(), SecondLedger.KEYS.stream()).toList()
        : KEYS;
  }

  /** Returns the keys whose timers have yet to fire. */
  public List<String> keysWithTimers() {
    return timers.waitingKeys();
  }

  /** Demands what the clients are still owed. The cluster must have healed. */
  public void finish() {
    waits.demandAnswers();
    payments.ifPresent(Payments::finish);
    resumption.finish();
    calls.remotes.finish(this::writeAndRead);
    waits.endPolling();
    letters.ifPresent(Letters::finish);
    flows.ifPresent(each -> each.demandProgress(false));
    timers.finish();
    projections.forEach(Projection::finish);
    backups.finish();
    copy.finish();
  }

  /** Demands that messages arrive, that flows go on, and that waits end. No fault may last. */
  public void demandArrivals() {
    waits.demandAnswers();
    payments.ifPresent(Payments::demandArrivals);
    letters.ifPresent(Letters::demandArrivals);
    flows.ifPresent(each -> each.demandProgress(true));
  }

  public Optional<Payments> payments() {
    return payments;
  }

  /**
   * Amid payments, a backup is read slowly, so that an older one often has only one side of a
   * message.
   */
  void takeBackup(NodeProcess through) {
    payments.ifPresent(each -> each.surge(false));
    var unused =
        backups.take(
            through,
            payments.map(Payments::pauseInBackups).orElse(Duration.ZERO),
            payments.filter(Payments::wantsAnOlderBackup).isPresent());
  }

  /** Takes a backup. The cluster must have healed. */
  public Backup demandBackup() {
    return backups.demandOne();
  }

  /** Returns the backups of this cluster in the order in which they were finished. */
  public List<Backup> finishedBackups() {
    return backups.finished();
  }

  /** Starts or stops the random requests. */
  public void load(boolean on) {
    loading = on;
    payments.ifPresent(each -> each.load(on));
    letters.ifPresent(each -> each.load(on));
    flows.ifPresent(each -> each.load(on));
    bursts.load(on);
    waits.load(on);
    calls.remotes.storm(on);
  }

  /** Mostly short pauses, and now and then a pause in which the partitions fall asleep. */
  private void next() {
    long millis = random.nextInt(100) == 0 ? random.nextInt(2_000, 5_000) : random.nextInt(150);
    world.after(Duration.ofMillis(millis), this::next);
    request();
  }

  /** Makes one random request, unless the load has been stopped. */
  public void request() {
    Caller at = loading ? calls.anyCaller() : null;
    if (at != null) {
      request(at, anyKey());
    }
  }

  private String anyKey() {
    return keys.get(random.nextInt(keys.size()));
  }

  private void request(Caller at, String key) {
    if (strays && KEYS.contains(key) && random.nextInt(8) == 0) {
      stray(at, key, calls.newEntry() + Ledger.STRAYS);
      return;
    }
    ReadLevel stale = STALE.get(bounds.nextInt(STALE.size()));
    switch (random.nextInt(hosted ? 12 : 7)) {
      case 0, 1 -> calls.watch(write(at, key));
      case 2 -> calls.watch(read(at, key, ReadLevel.LINEARIZABLE));
      case 3 -> calls.watch(read(at, key, ReadLevel.LEASE));
      case 4 -> calls.watch(read(at, key, stale));
      case 5 -> calls.watch(readOwnWrite(at, key));
      case 6 ->
          calls.watch(
              partitions.read(at, key, random.nextInt(4) == 0 ? stale : ReadLevel.LINEARIZABLE));
      case 7, 8 -> calls.watch(writeInSession(at, key));
      case 9 -> writeWithId(at, key, calls.newEntry());
      case 10 -> tickets.prepare(at, key);
      default -> timers.set(at, key);
    }
  }

  /** Sends a command that its partition refuses, unless that partition owns both keys. */
  private void stray(Caller at, String key, String entry) {
    switch (hosted ? random.nextInt(3) : 0) {
      case 0 -> calls.watch(write(at, key, entry, command -> at.client(key).propose(key, command)));
      case 1 ->
          calls.watch(write(at, key, entry, command -> session(at, key).propose(key, command)));
      default -> writeWithId(at, key, entry);
    }
  }

  /** Returns the clients without a replica that run. */
  public List<RemoteProcess> remotes() {
    return calls.remotes.up();
  }

  /** Tells whether a client without a replica has the address of a running node. */
  public boolean knowsARunningNode(RemoteProcess remote) {
    return calls.remotes.knowsARunningNode(remote);
  }

  /** Returns the kinds of requests by their names. Each tells whether it has succeeded. */
  public Map<String, BiFunction<Caller, String, CompletableFuture<Boolean>>> kinds() {
    Map<String, BiFunction<Caller, String, CompletableFuture<Boolean>>> kinds = new TreeMap<>();
    kinds.put("writes", this::write);
    kinds.put("linearizable reads", (at, key) -> read(at, key, ReadLevel.LINEARIZABLE));
    kinds.put("lease reads", (at, key) -> read(at, key, ReadLevel.LEASE));
    kinds.put("stale reads", (at, key) -> read(at, key, ReadLevel.stale(Duration.ofSeconds(2))));
    return kinds;
  }

  /** Makes a plain write that lengthens the value of a key by so many bytes. */
  public CompletableFuture<Boolean> writePadded(Caller at, String key, int bytes) {
    String entry = calls.newEntry() + "-".repeat(bytes);
    return write(at, key, entry, command -> at.client(key).propose(key, command));
  }

  /** Makes a write in a session, and tells whether it was acknowledged. */
  public CompletableFuture<Boolean> writeInSession(Caller at, String key) {
    String entry = calls.newEntry();
    return write(
        at,
        key,
        entry,
        command -> {
          RaftSession<String, String> session = session(at, key);
          chronicle.order().called(CallOrder.Promise.SESSION, session, key, entry);
          return session
              .propose(key, command)
              .whenComplete((result, failure) -> calls.demandKeptResult(entry, result));
        });
  }

  /** Sends the message {@code writeInOrder}, for which the client keeps a session of its own. */
  private CompletableFuture<Boolean> writeInOrder(Caller at, String key) {
    String entry = calls.newEntry();
    return write(
        at,
        key,
        entry,
        command -> {
          chronicle.order().called(CallOrder.Promise.SESSION, at.client(key), key, entry);
          return messages.writeInOrder(at.system(), at.client(key), key, command);
        });
  }

  /** Writes and then reads a key, and tells whether both succeeded. */
  public CompletableFuture<Boolean> writeAndRead(Caller at, String key) {
    return write(at, key)
        .thenCompose(
            done ->
                done
                    ? read(at, key, ReadLevel.LINEARIZABLE)
                    : CompletableFuture.completedFuture(false));
  }

  /** Tells whether a caller has had a rejection as {@code clock-leapt} since a virtual time. */
  public boolean wasRejectedForALeap(Caller at, long since) {
    return calls.rejectedForALeapAt.getOrDefault(at.process().name(), Long.MIN_VALUE) >= since;
  }

  /** Makes a plain write, and tells whether it was acknowledged. */
  public CompletableFuture<Boolean> write(Caller at, String key) {
    String entry = calls.newEntry();
    return write(
        at,
        key,
        entry,
        command -> {
          CallOrder.Call call = chronicle.order().proposed(at, key, entry);
          return messages
              .write(at.system(), at.client(key), key, command)
              .whenComplete((result, failure) -> call.ended(result));
        });
  }

  private CompletableFuture<Boolean> write(
      Caller at,
      String key,
      String entry,
      Function<String, CompletionStage<ProposalResult<String>>> send) {
    var call = linearizability.invoke(new Request(key, entry));
    return calls
        .call(at, entry, () -> send.apply(key + " " + entry))
        .thenApply(
            result -> {
              if (result instanceof ProposalResult.Rejected<String> rejected) {
                if (rejected.cause().equals(RejectCause.KEY_NOT_OWNED)) {
                  world.count(OnDisk.REFUSALS);
                }
                call.fail();
                chronicle.rejected(entry, result);
              }
              return completes(call, key, entry, result);
            });
  }

  /** Sends one request twice, the second time later and through any node. */
  private void writeWithId(Caller at, String key, String entry) {
    Attempts attempts = new Attempts(calls, key, entry);
    Consumer<Caller> send =
        node ->
            attempts.send(
                node,
                () -> node.client(key).proposeOnce(key, key + " " + entry, RequestId.of(entry, "")),
                result -> {
                  if (result instanceof ProposalResult.Committed<String> committed) {
                    attempts.applied(committed.result());
                    written.put(key, new Written(committed.token(), committed.result()));
                  }
                });
    send.accept(at);
    calls.later(Duration.ofSeconds(8), send);
  }

  private boolean completes(
      History.Call<Request, String> call, String key, String entry, ProposalResult<String> result) {
    if (result instanceof ProposalResult.Committed<String> committed) {
      call.complete(world.now(), committed.result());
      chronicle.acknowledged(entry, committed.result());
      written.put(key, new Written(committed.token(), committed.result()));
      return true;
    }
    return false;
  }

  private RaftSession<String, String> session(Caller at, String key) {
    return sessions.computeIfAbsent(
        at.process().name() + " " + SecondLedger.has(key),
        name -> at.client(key).renewingSession());
  }

  /** Reads a key, and tells whether the read was answered. */
  public CompletableFuture<Boolean> read(Caller at, String key, ReadLevel level) {
    var call =
        level instanceof ReadLevel.Linearizable
            ? linearizability.invoke(new Request(key, null))
            : null;
    StaleReads.Read bounded = calls.staleReads.begin(chronicle, at, level);
    return calls
        .call(at, "read of " + key, () -> messages.read(at.system(), at.client(key), key, level))
        .thenApply(
            result -> {
              if (result instanceof ReadResult.Answered<String> answer) {
                chronicle.seen("a read through " + at.process(), key, answer.result());
                bounded.answered(answer.token(), key, answer.result());
                if (call != null) {
                  call.complete(world.now(), answer.result());
                }
              }
              return result instanceof ReadResult.Answered<String>;
            });
  }

  private CompletableFuture<?> readOwnWrite(Caller at, String key) {
    Written last = written.get(key);
    if (last == null) {
      return write(at, key);
    }
    return calls
        .call(
            at,
            "read of " + key,
            () -> at.client(key).read(key, key, ReadLevel.atLeast(last.token)))
        .thenAccept(
            result -> {
              if (result instanceof ReadResult.Answered<String> answer
                  && !answer.result().startsWith(last.value)) {
                world.fail(
                    "linearizability", answer + " through " + at.process() + " lacks " + last);
              }
            });
  }
}
