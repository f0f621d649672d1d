package org.raftactors.cluster.nodesim.machine;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.BadCommand;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * The application that is installed on one machine, with the defect that a fault has given it. It
 * notes how the defect has shown in the present process, so that no judge has to ask the product.
 */
public final class Application {

  /** Only a machine whose settings have this path can get a defect, and is watched. */
  public static final String SETTING = "simulation.defects";

  /** Only a machine whose settings have this path can get a codec that refuses commands. */
  public static final String CODEC_SETTING = "simulation.older-codec";

  /** As the Javadoc of StateMachine says, an exception from these calls stops the replica. */
  private static final Set<String> VITAL_CALLS =
      Set.of("apply", "endBatch", "split", "merge", "restore", "create", "discard");

  /**
   * A JVM ends although a thread hangs, after the timeouts of the coordinated shutdown. These take
   * about 70 seconds with raft-node.conf, so a simulated process ends sooner.
   */
  private static final int SECONDS_UNTIL_EXIT = 10;

  /** The ways in which a defect shows at a replica. */
  public enum Symptom {
    THROWS,
    HANGS,
    DIFFERS
  }

  /**
   * A mistake in the state machines and their factories.
   *
   * @param strikes selects the calls by the names of their methods
   * @param onlyNamed whether the main application is spared
   */
  public record Defect(Symptom symptom, Predicate<String> strikes, boolean onlyNamed) {}

  /** The exception of a defect. */
  public static final class Bug extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Bug(String call) {
      super(call, null, false, false);
    }

    public boolean stopsItsReplica() {
      return VITAL_CALLS.contains(getMessage());
    }
  }

  private final Machine machine;
  private final Map<ReplicaSpec, Symptom> symptoms = new LinkedHashMap<>();
  private final Map<ReplicaSpec, Map<String, Long>> gaps = new HashMap<>();
  private final Map<String, Long> appliedAt = new HashMap<>();
  private final List<CompletableFuture<Void>> hanging = new ArrayList<>();
  private @Nullable Defect defect;
  private @Nullable PartitionId onlyIn;
  private @Nullable String unreadableKey;
  private long wrongAt = -1;
  private long restoredAt = -1;

  /** The present process has had its time to stop, so no further call may delay its end. */
  private boolean isExiting;

  Application(Machine machine) {
    this.machine = machine;
  }

  /** Gives the running process and all later processes a defect. */
  public void spoil(Defect with) {
    defect = with;
  }

  /** Spares the replicas of all other partitions from defects. */
  public void confineTo(PartitionId partition) {
    onlyIn = partition;
  }

  /** Lets the codec refuse the commands of a key, as an older build refuses a new command. */
  public void cannotRead(String key) {
    unreadableKey = key;
  }

  Codecs<String, String, String> codecs() {
    Codec<String> text = Ledger.CODECS.command();
    Codec<String> commands =
        new Codec<>() {
          @Override
          public byte[] encode(String command) {
            return text.encode(command);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            String command = text.decode(bytes, offset, length);
            if (command.split(" ", 2)[0].equals(unreadableKey) && isInAReplica()) {
              throw new Bug("decode");
            }
            return command;
          }
        };
    var codecs =
        machine.settings().containsKey(CODEC_SETTING)
            ? new Codecs<>(commands, text, text)
            : Ledger.CODECS;
    return namesKeys(machine.settings())
        ? codecs.withKeys(command -> command.split(" ", 2)[0])
        : codecs;
  }

  /** A leader can blame or hold the key of a plain request only if the codec names it. */
  public static boolean namesKeys(Map<String, Object> settings) {
    return settings.containsKey(BadCommand.SETTING) || settings.containsKey(BackupAction.OLDER);
  }

  /** The clients' streams share the codec, and their judge demands every command. */
  private static boolean isInAReplica() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    it -> it.getClassName().startsWith("org.raftactors.internal.actor.")));
  }

  /** Takes the defect away, and lets the hanging calls return. */
  public void correct() {
    defect = null;
    unreadableKey = null;
    List<CompletableFuture<Void>> calls = List.copyOf(hanging);
    hanging.clear();
    calls.forEach(call -> call.complete(null));
  }

  /** Returns the replicas of the present process that the defect has struck. */
  public Map<ReplicaSpec, Symptom> symptoms() {
    return Collections.unmodifiableMap(symptoms);
  }

  /** Notes that a state machine applies a command for a key, or its record. */
  public void applies(String key) {
    appliedAt.put(key, machine.world().now());
  }

  /** Tells whether a state machine has applied a command for a key since some time. */
  public boolean hasAppliedSince(long time, String key) {
    return appliedAt.getOrDefault(key, -1L) >= time;
  }

  /** Tells whether a state machine has used rows of a changed {@code apply} since some time. */
  public boolean hasUsedWrongRowsSince(long time) {
    return wrongAt >= time;
  }

  public boolean hasRestoredSince(long time) {
    return restoredAt >= time;
  }

  /** Tells whether {@code apply} writes other rows than at the other nodes. */
  public boolean isChanged() {
    return defect != null && defect.symptom() == Symptom.DIFFERS;
  }

  /** Notes that a replica, or else a temporary state machine, has rows of a changed apply. */
  public void usesWrongRows(@Nullable ReplicaSpec replica, String key, long gap) {
    if (replica != null) {
      gaps.computeIfAbsent(replica, any -> new HashMap<>()).put(key, gap);
    }
    wrongAt = machine.world().now();
    note(replica, Symptom.DIFFERS);
  }

  /** Returns, for each key with wrong rows, how many row numbers a replica has skipped. */
  public Map<String, Long> gapsOf(ReplicaSpec replica) {
    return gaps.getOrDefault(replica, Map.of());
  }

  private void note(@Nullable ReplicaSpec replica, Symptom symptom) {
    if (replica != null && symptoms.put(replica, symptom) == null) {
      machine.world().count("application " + symptom + " at a replica");
    }
  }

  /** Returns a factory of a new process whose calls, and those of its state machines, can fail. */
  @SuppressWarnings("unchecked") // The proxy has the types of its target.
  StateMachineFactory<String, String, String> around(
      StateMachineFactory<String, String, String> factory, boolean named, NodeProcess process) {
    if (!machine.settings().containsKey(SETTING)) {
      return factory;
    }
    process.process().onEnd(symptoms::clear);
    process.process().onEnd(gaps::clear);
    process.process().onEnd(hanging::clear);
    process.process().onEnd(() -> isExiting = false);
    return new Calls(factory, named, process, null).as(StateMachineFactory.class);
  }

  /** Passes the calls on to a factory or a state machine, whichever methods these have. */
  private final class Calls implements InvocationHandler {
    private final Object target;
    private final boolean named;
    private final NodeProcess process;

    /** Null for a factory, a temporary state machine, and the child of a split. */
    private final @Nullable ReplicaSpec replica;

    Calls(Object target, boolean named, NodeProcess process, @Nullable ReplicaSpec replica) {
      this.target = target;
      this.named = named;
      this.process = process;
      this.replica = replica;
    }

    <T> T as(Class<T> type) {
      return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
        throws Throwable {
      String call = method.getName();
      ReplicaSpec of =
          call.equals("create") && arguments[0] instanceof ReplicaContext context
              ? context.spec()
              : replica;
      if (call.equals("create") || call.equals("restore")) {
        symptoms.remove(of);
        gaps.remove(of);
      }
      strike(call, of);
      spend(call);
      if (call.equals("merge")) {
        arguments[0] = ((Calls) Proxy.getInvocationHandler(arguments[0])).target;
      } else if (call.equals("apply")) {
        applies(((String) arguments[1]).split(" ", 2)[0]);
      } else if (call.equals("restore")) {
        restoredAt = machine.world().now();
      }
      Object result;
      try {
        result = method.invoke(target, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
      return switch (call) {
        case "create" -> around(result, of);
        case "split" -> around(result, null);
        case "createTemporary" -> ((Optional<?>) result).map(made -> around(made, null));
        default -> result;
      };
    }

    /**
     * On disk, the costs arise in the {@code DiskMachine}, which a recording leader calls itself.
     */
    private void spend(String call) {
      if (call.equals("apply") && !machine.state().isUsed()) {
        machine.costs().runCommand();
      } else if (call.equals("query") && !machine.state().isUsed()) {
        machine.costs().runQuery();
      }
    }

    private Object around(Object made, @Nullable ReplicaSpec of) {
      return new Calls(made, named, process, of).as(StateMachine.class);
    }

    private void strike(String call, @Nullable ReplicaSpec of) {
      if (defect == null || (defect.onlyNamed() && !named) || !defect.strikes().test(call)) {
        return;
      } else if (onlyIn != null && (of == null || !of.partition().equals(onlyIn))) {
        return;
      } else if (defect.symptom() == Symptom.THROWS) {
        Bug bug = new Bug(call);
        machine.world().count("application throws in " + call);
        note(bug.stopsItsReplica() ? of : null, Symptom.THROWS);
        throw bug;
      } else if (defect.symptom() == Symptom.HANGS && !isExiting && SlicedTask.current() != null) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        hanging.add(end);
        machine.world().count("application hangs in " + call);
        note(of, Symptom.HANGS);
        endWithTheProcess(end, SECONDS_UNTIL_EXIT);
        process.process().join(end);
        symptoms.remove(of, Symptom.HANGS);
      }
    }

    private void endWithTheProcess(CompletableFuture<Void> end, int secondsLeft) {
      if (secondsLeft == 0) {
        isExiting |= process.process().isAlive();
        end.complete(null);
      } else if (!end.isDone() && process.process().isAlive()) {
        machine
            .world()
            .after(
                Duration.ofSeconds(1),
                () -> endWithTheProcess(end, secondsLeft - (process.isStopping() ? 1 : 0)));
      }
    }
  }
}
