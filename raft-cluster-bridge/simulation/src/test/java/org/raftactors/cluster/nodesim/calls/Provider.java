package org.raftactors.cluster.nodesim.calls;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.state.Calls;

/** The other system that all clusters of a run call, with its present faults. */
public final class Provider {

  /** The kind whose handler returns a stage. */
  public static final String CHARGE = "charge";

  /** The kind whose handler blocks its thread. */
  public static final String MAIL = "mail";

  public static final List<String> KINDS = List.of(CHARGE, MAIL);

  /** The setting that gives each kind a rate, in attempts a second. */
  public static final String RATE = "simulation.rate-of-calls";

  /** No process has a longer timeout, and no answer comes later. */
  public static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(8);

  /** While this is true, each answer takes half of the time that its attempt is allowed. */
  public boolean answersSlowly;

  /** The request of the kind {@link #CHARGE}. */
  public record Charge(String order) {}

  /** The request of the kind {@link #MAIL}. */
  public record Mail(String order) {}

  /** The exception of a failed attempt. */
  public static final class Unavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unavailable() {
      super("the provider gives no answer", null, false, false);
    }
  }

  /** A fault that lasts. It strikes all keys and all machines, unless it names some. */
  record Trouble(ProviderFault fault, int percent, List<String> keys, @Nullable Machine machine) {
    boolean concerns(String key, Machine caller) {
      return (keys.isEmpty() || keys.contains(key)) && (machine == null || machine.equals(caller));
    }
  }

  final World world;
  final RandomGenerator random;

  /** The attempts a second of each kind, or 0 if the kinds have no rate. */
  final int rate;

  private final List<Trouble> troubles = new ArrayList<>();
  private final Map<String, Retries> retries = new HashMap<>();
  private long excusedAttemptAt;

  public Provider(World world, Map<String, Object> settings) {
    this.world = world;
    this.rate = (int) settings.getOrDefault(RATE, 0);
    this.random = world.random("provider");
  }

  /** Returns the request that an order stores. */
  public static Object requestOf(Order call) {
    return call.other().equals(CHARGE) ? new Charge(call.toString()) : new Mail(call.toString());
  }

  /** Begins a fault, and returns the code that ends it. */
  public Runnable suffer(ProviderFault fault, int percent) {
    return begin(new Trouble(fault, percent, List.of(), null));
  }

  /** Begins a fault of all attempts for some keys, and returns the code that ends it. */
  public Runnable sufferFor(List<String> keys, ProviderFault fault) {
    return begin(new Trouble(fault, 100, keys, null));
  }

  /** Begins a fault of all attempts of one machine, and returns the code that ends it. */
  public Runnable sufferAt(Machine machine, ProviderFault fault) {
    return begin(new Trouble(fault, 100, List.of(), machine));
  }

  private Runnable begin(Trouble trouble) {
    troubles.add(trouble);
    return () -> troubles.remove(trouble);
  }

  /** Returns the handlers of a machine's present process, which draws its own limits. */
  public Calls<String> handlersOf(Machine machine, CallHistory history) {
    Handlers process = new Handlers(this, machine, history);
    Handlers.Kind charges = process.kind(CHARGE);
    Handlers.Kind mails = process.kind(MAIL);
    Calls<String> first =
        Calls.of(String.class)
            .onAsync(CHARGE, Charge.class, (call, it) -> charges.begin(call, it.order()).stage());
    Calls<String> both =
        limit(first, charges)
            .on(MAIL, Mail.class, (call, it) -> mails.begin(call, it.order()).block());
    return limit(both, mails);
  }

  private Calls<String> limit(Calls<String> calls, Handlers.Kind last) {
    Calls<String> limited = calls.limit(last.places, last.timeout);
    return rate == 0 ? limited : limited.rate(rate, Duration.ofSeconds(1));
  }

  /** Returns the time that the rate puts between the attempts of one of so many nodes. */
  public Duration spacing(int nodes) {
    return rate == 0 ? Duration.ZERO : Duration.ofSeconds(nodes).dividedBy(rate);
  }

  @Nullable Trouble drawTrouble(String key, Machine caller) {
    return troubles.stream()
        .filter(each -> each.concerns(key, caller) && random.nextInt(100) < each.percent)
        .findFirst()
        .orElse(null);
  }

  boolean lasts(@Nullable Trouble trouble) {
    return troubles.contains(trouble);
  }

  void register(SimulatedProcess process, String kind, Retries ofKind) {
    retries.put(process.name() + " " + kind, ofKind);
  }

  /** The result is empty if the process has no handlers. */
  public Optional<Retries> retriesOf(SimulatedProcess process, String kind) {
    return Optional.ofNullable(retries.get(process.name() + " " + kind));
  }

  void noteExcusedAttempt() {
    excusedAttemptAt = world.now();
  }

  /** Returns the last time at which an attempt of a bad key could rightly pass a healthy call. */
  public long excusedAttemptAt() {
    return excusedAttemptAt;
  }
}
