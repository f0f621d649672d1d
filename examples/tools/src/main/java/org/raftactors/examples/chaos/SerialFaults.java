package org.raftactors.examples.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.examples.process.Reply;

/**
 * The faults of the journal and of billing. One fault follows the other, each after the cluster has
 * recovered from the last, because Cluster Sharding stops if two of its three members fail. With
 * the journal, faults of processes, links and disks recur. A rolling restart, a split and the
 * replacement of a node happen once, in the second half of the run, when there is much data.
 */
final class SerialFaults {

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Strikes strikes;
  private final BooleanSupplier isWell;
  private final Clock clock;
  private final Waiting waiting;
  private final Findings findings;
  private final Random random;
  private final NodeClient client = new NodeClient();
  private final Set<Integer> away = ConcurrentHashMap.newKeySet();
  private final List<Strike> done = new ArrayList<>();

  SerialFaults(
      ChaosOptions options,
      ChaosCluster cluster,
      Strikes strikes,
      BooleanSupplier isWell,
      Clock clock,
      Findings findings) {
    this.options = options;
    this.cluster = cluster;
    this.strikes = strikes;
    this.isWell = isWell;
    this.clock = clock;
    this.waiting = new Waiting(options.patienceSeconds());
    this.findings = findings;
    this.random = new Random(~options.seed());
  }

  /** False while a node is being restarted or replaced, until it has recovered. */
  boolean serves(int place) {
    return !away.contains(place);
  }

  /** Returns when the time is up and each kind of fault has struck, with all that has struck. */
  List<Strike> strikeAll() throws IOException, InterruptedException {
    List<Fault.Kind> once = named(Fault.Kind.TERMINATE, Fault.Kind.RESHAPE, Fault.Kind.MEMBERS);
    List<Fault.Kind> recurring = new ArrayList<>(options.faults());
    recurring.removeAll(once);
    recurring.sort(null);
    long millis = options.seconds() * 1_000L;
    long gap = Math.min(millis / 20, 60_000);
    int turn = 0;
    for (int next = 0; findings.violations().isEmpty(); ) {
      waiting.pass(gap);
      if (next < once.size() && clock.nowMillis() > millis * (0.5 + 0.12 * next)) {
        strike(once.get(next++));
      } else if (!recurring.isEmpty() && (turn < recurring.size() || clock.nowMillis() < millis)) {
        strike(recurring.get(turn++ % recurring.size()));
      } else if (next == once.size() && clock.nowMillis() >= millis) {
        break;
      }
    }
    return List.copyOf(done);
  }

  private List<Fault.Kind> named(Fault.Kind... kinds) {
    return List.of(kinds).stream().filter(options.faults()::contains).toList();
  }

  /** Returns the faults that are over. */
  List<Strike> done() {
    return List.copyOf(done);
  }

  /** Restarts all nodes in turn, including the elder of {@link Levels}. */
  void restartAll() throws InterruptedException {
    for (int place = 0; place < options.nodes(); place++) {
      carryOut(fault(Fault.Kind.TERMINATE, List.of(place)));
    }
  }

  /** Returns when the cluster has recovered from one fault. TERMINATE is a rolling restart. */
  void strike(Fault.Kind kind) throws IOException, InterruptedException {
    switch (kind) {
      case TERMINATE -> {
        for (int place = 0; place < options.nodes(); place++) {
          if (!Levels.spares(options, place)) {
            carryOut(fault(kind, List.of(place)));
          }
        }
      }
      case RESHAPE -> split();
      case MEMBERS -> replace(placeToReplace());
      default -> carryOut(draw(kind));
    }
  }

  private int placeToReplace() {
    int place = random.nextInt(options.nodes());
    return Levels.spares(options, place) ? placeToReplace() : place;
  }

  private Fault draw(Fault.Kind kind) {
    Fault fault = FaultSchedule.drawOne(random, done.size() + 1, kind, options.nodes());
    return mayEndTheElder(fault) ? draw(kind) : fault;
  }

  /** The journal's resolver downs a member that stands still, or that is at one end of all cuts. */
  private boolean mayEndTheElder(Fault fault) {
    IntPredicate isElder = place -> Levels.spares(options, place);
    boolean strikesIt = fault.nodes().stream().anyMatch(isElder::test);
    return switch (fault.kind()) {
      case KILL -> strikesIt;
      case PAUSE -> options.runsJournal() && strikesIt;
      case CUT ->
          options.runsJournal()
              && fault.links().stream()
                  .allMatch(it -> isElder.test(it.from()) || isElder.test(it.to()));
      default -> false;
    };
  }

  private Fault fault(Fault.Kind kind, List<Integer> places) {
    return new Fault(done.size() + 1, kind, 0, 0, places, List.of(), Link.Mode.PASS, 0);
  }

  private void carryOut(Fault fault) throws InterruptedException {
    long began = clock.now();
    int before = strikes.done().size();
    if (fault.kind() == Fault.Kind.KILL || fault.kind() == Fault.Kind.TERMINATE) {
      away.addAll(fault.nodes());
    }
    strikes.schedule(List.of(fault));
    if (waiting.until("the end of " + fault.text(), () -> strikes.done().size() > before)) {
      recover(fault, began, strikes.done().get(before).effect(), () -> true);
    } else {
      findings.violation(fault.text() + " did not come to its end: " + strikes.problems());
    }
  }

  private void split() throws InterruptedException {
    long began = clock.now();
    ChaosNode node = cluster.nodes().get(0);
    int before = cluster.map(node).size();
    Reply reply = client.post(node.process(), "/cluster/split?partition=1");
    recover(
        fault(Fault.Kind.RESHAPE, List.of()),
        began,
        new Strike.Effect(
            reply.status() / 100 == 2, "split: " + reply.status() + " " + reply.body()),
        () -> cluster.map(node).size() > before && hasNoPlan(node));
  }

  private boolean hasNoPlan(ChaosNode node) {
    Reply reply = client.get(node.process(), "/cluster/partitions");
    return reply.status() == 200 && reply.json().findValues("plan").isEmpty();
  }

  private void replace(int place) throws IOException, InterruptedException {
    long began = clock.now();
    ChaosNode node = cluster.nodes().get(place);
    String old = node.process().id();
    NodeProcess next =
        cluster.joining(place, "n" + (options.nodes() + 1), List.of("--replaces", old));
    away.add(place);
    node.renew(next);
    Strike.Effect effect = Strike.Effect.full(next + " replaces " + old + ", which lost its disk");
    recover(fault(Fault.Kind.MEMBERS, List.of(place)), began, effect, () -> cluster.isGone(old));
  }

  private void recover(Fault fault, long began, Strike.Effect effect, BooleanSupplier isDone)
      throws InterruptedException {
    if (!waiting.until(
        "the cluster to recover", () -> isDone.getAsBoolean() && isWell.getAsBoolean())) {
      findings.violation(
          "the cluster has not recovered %d s after %s: %s"
              .formatted(options.patienceSeconds(), fault.text(), effect.text()));
    }
    away.clear();
    done.add(new Strike(fault, began, clock.now(), effect));
    System.err.printf(
        "chaos: at %d s, %s (%s); all was well after %d s%n",
        began / 1_000_000_000, fault.text(), effect.text(), (clock.now() - began) / 1_000_000_000);
  }
}
