package org.raftactors.cluster.nodesim.resources;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.raftactors.ProposalResult;
import org.raftactors.RaftStreams;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.Freight.Order;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.state.internal.store.UnrecordedRows;

/** The clients of the {@link Freight}: each node, and one process without replicas. */
public final class Shippers implements HeavyRun.Workload {

  /** The ways in which a command is sent. */
  enum Way {
    PLAIN,
    WITH_ID,
    IN_SESSION
  }

  /** The client of one process, and the name of its machine in the network. */
  record Shipper(
      Caller at,
      String machine,
      RaftClient<Order, Order, byte[]> client,
      RaftStreams<Order> streams) {}

  private static final Duration WITHIN = Duration.ofSeconds(5);

  private final Site site;
  private final World world;
  private final Waybills waybills;
  private final List<Shipper> all = new ArrayList<>();
  private final Map<Shipper, RaftSession<Order, byte[]>> sessions = new HashMap<>();
  private final Map<Order, Caller> unanswered = new LinkedHashMap<>();
  private int orders;

  /** Installs the application on each machine that is added from now on. */
  public Shippers(Site site) {
    this.site = site;
    this.world = site.world();
    this.waybills = new Waybills(world);
    site.addPart(Shippers.class, this);
    site.onNewMachine(machine -> machine.install(process -> start(machine, process)));
  }

  private CompletionStage<Started> start(Machine machine, NodeProcess at) {
    Freight freight =
        new Freight(
            Optional.of(
                (order, count) -> {
                  waybills.applied(order, count);
                  at.process().heap().handles(order.resultBytes());
                }));
    var application =
        RaftApplication.of(Freight.CODECS, UnrecordedRows.factory(at.system(), freight));
    CompletionStage<Started> started = at.node().start(application);
    all.add(
        new Shipper(
            at, machine.name(), at.node().client(application), at.node().streams(application)));
    return started;
  }

  @Override
  public void begin() {
    Map<String, Object> settings = new HashMap<>(site.shape().settings());
    settings.put(
        "raft-actors.remote.nodes", site.machines().stream().map(Machine::rosterEntry).toList());
    RemoteProcess at = new RemoteProcess(site.network(), "client", "10.2.0.1", settings);
    world.runUntil(at::isUp, WITHIN);
    at.process()
        .execute(
            () ->
                all.add(
                    new Shipper(
                        at,
                        at.host(),
                        at.remote().mainClient(Freight.CODECS),
                        at.remote().mainStreams(Freight.CODECS))));
    world.runFor(Duration.ofSeconds(1));
  }

  @Override
  public void demandService() {
    HeavyRun.demand(
        world,
        "each request has an outcome",
        () -> unanswered.values().stream().noneMatch(Shippers::runs));
    HeavyRun.demand(world, "each client writes and reads each key", this::allAreServed);
  }

  private boolean allAreServed() {
    List<CompletableFuture<Boolean>> calls = new ArrayList<>();
    for (Shipper shipper : running()) {
      for (int key = 0; key < Freight.KEYS; key++) {
        calls.add(read(shipper, order(key, 0, 0, Freight.LEAST_RESULT), WITHIN));
        calls.add(write(shipper, order(key, 1_000, 0, 1_000), Way.PLAIN, WITHIN));
      }
    }
    var done = CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
    return world.runUntil(done::isDone, WITHIN.multipliedBy(2))
        && calls.stream().allMatch(CompletableFuture::join);
  }

  List<Shipper> running() {
    return all.stream().filter(each -> runs(each.at)).toList();
  }

  private static boolean runs(Caller at) {
    return at.process().isRunning() && !at.isStopping();
  }

  Order order(int key, int padding, int rows, int resultBytes) {
    return new Order(++orders, key, padding, rows, resultBytes);
  }

  /** Sends a command, and tells whether it was acknowledged. */
  CompletableFuture<Boolean> write(Shipper by, Order order, Way way, Duration within) {
    return call(
        by,
        order,
        client ->
            switch (way) {
              case PLAIN -> client.propose(order.key(), order, within);
              case WITH_ID -> client.proposeOnce(order.key(), order, idOf(order), within);
              case IN_SESSION ->
                  sessions
                      .computeIfAbsent(by, any -> client.renewingSession())
                      .propose(order.key(), order, within);
            },
        result -> judge(List.of(order), result, List::of));
  }

  /** Sends commands of one key as an atomic batch. */
  CompletableFuture<Boolean> writeAll(Shipper by, List<Order> batch) {
    Order first = batch.get(0);
    return call(
        by,
        first,
        client -> client.proposeAll(first.key(), batch, idOf(first), WITHIN),
        result -> judge(batch, result, results -> results));
  }

  private <R> boolean judge(
      List<Order> batch, ProposalResult<R> result, Function<R, List<byte[]>> results) {
    if (result instanceof ProposalResult.Rejected<R>) {
      batch.forEach(order -> waybills.rejected(order, result));
    } else if (result instanceof ProposalResult.Committed<R> committed) {
      List<byte[]> each = results.apply(committed.result());
      IntStream.range(0, batch.size()).forEach(i -> waybills.committed(batch.get(i), each.get(i)));
      return true;
    }
    return false;
  }

  /** Makes a linearizable read, and tells whether it was answered. */
  CompletableFuture<Boolean> read(Shipper by, Order order, Duration within) {
    long least = waybills.acknowledged(order);
    return call(
        by,
        order,
        client -> client.read(order.key(), order, ReadLevel.LINEARIZABLE, within),
        result -> {
          if (result instanceof ReadResult.Answered<byte[]> answer) {
            waybills.answered(order, answer.result(), least);
          }
          return result instanceof ReadResult.Answered<byte[]>;
        });
  }

  /** The returned future must not keep the result, which would count as the product's memory. */
  private <T> CompletableFuture<Boolean> call(
      Shipper by,
      Order order,
      Function<RaftClient<Order, Order, byte[]>, CompletionStage<T>> request,
      Function<T, Boolean> judge) {
    unanswered.put(order, by.at);
    site.part(Heaps.class).owe(by.at.process(), order.resultBytes());
    return CompletableFuture.supplyAsync(() -> request.apply(by.client), by.at.process())
        .thenCompose(stage -> stage)
        .thenApply(
            result -> {
              world.count("request " + result.getClass().getSimpleName());
              world.trace().mix(order.id());
              return judge.apply(result);
            })
        .handle(
            (done, failure) -> {
              unanswered.remove(order);
              if (failure == null && done) {
                site.part(Heaps.class).owe(by.at.process(), -order.resultBytes());
              }
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (cause != null) {
                var unused = world.unexpected(cause);
              }
              return cause == null && done;
            });
  }

  private static RequestId idOf(Order order) {
    return RequestId.of("order " + order.id(), "");
  }
}
