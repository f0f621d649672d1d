package org.raftactors.cluster.nodesim.state;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.post.Packet;

/**
 * Tells the judges of each recorded command that one state machine applies. No code of the
 * application runs then, so this class stands between the replica and the machine's {@link
 * Recorder}, and reads the key's rows after each command.
 */
public final class Redos {

  /** Hears of a command before it is applied, and returns the context in which to apply it. */
  interface Listener {
    ApplyContext before(ApplyContext context, String key);
  }

  private interface Call {
    @Nullable Object with(Object... arguments) throws Throwable;
  }

  private interface Replacement {
    @Nullable Object of(Call real, Object[] arguments) throws Throwable;
  }

  private final PartitionId partition;
  private final Ledger.Observer observer;
  private @Nullable Consumer<String> ofOutcomes;
  private StateMachine<String, String, String> machine;
  private Listener listener;

  Redos(PartitionId partition, Ledger.Observer observer) {
    this.partition = partition;
    this.observer = observer;
  }

  /** Makes a state machine for a judge's replay, which also reports what it restores. */
  @SuppressWarnings("unchecked") // The proxy has the types of its target.
  public static StateMachine<String, String, String> forReplay(
      StateMachineFactory<String, String, String> store,
      ReplicaContext replica,
      Ledger.Observer observer) {
    PartitionId id = replica.spec().partition();
    Redos redos = new Redos(id, observer);
    var made = store.createTemporary(redos.around(replica), id).orElseThrow();
    redos.follow(made, (context, key) -> context);
    return replacing(
        StateMachine.class,
        made,
        "restore",
        (real, arguments) -> {
          real.with(arguments);
          DiskLedger.valuesOf(made).forEach((key, value) -> observer.restored(id, key, value));
          return null;
        });
  }

  /** Returns the context with which to create the state machine. */
  ReplicaContext around(ReplicaContext replica) {
    return replacing(
        Post.Context.class,
        (Post.Context) replica,
        "attach",
        (real, arguments) ->
            real.with(watched((Post) arguments[0]), watched((Recorder) arguments[1])));
  }

  /** Reports the id of each call whose outcome the state machine stores. */
  void reportOutcomes(Consumer<String> to) {
    ofOutcomes = to;
  }

  private Post watched(Post post) {
    Consumer<String> to = ofOutcomes;
    return to == null
        ? post
        : replacing(
            Post.class,
            post,
            "apply",
            (real, arguments) -> {
              if (arguments[1] instanceof Packet packet && packet.kind() == Packet.Kind.OUTCOME) {
                packet.letters().forEach(outcome -> to.accept(outcome.to()));
              }
              return real.with(arguments);
            });
  }

  void follow(StateMachine<String, String, String> made, Listener ofCommands) {
    machine = made;
    listener = ofCommands;
  }

  private Recorder watched(Recorder recorder) {
    return replacing(Recorder.class, recorder, "redo", this::redo);
  }

  private @Nullable Object redo(Call real, Object[] arguments) throws Throwable {
    ApplyContext context = (ApplyContext) arguments[0];
    List<byte[]> keys = new ArrayList<>();
    Changes.read((byte[]) arguments[1], (kind, key, first, second) -> keys.add(key));
    String key = new String(keys.get(0), StandardCharsets.UTF_8);
    real.with(listener.before(context, key), arguments[1]);
    if (Bank.has(key)) {
      observer.booked(partition, context, Booking.parse(machine.query(key)));
    } else {
      observer.applied(partition, context, key, machine.query(key));
    }
    return null;
  }

  /** Passes all calls on to a target, apart from those of one method. */
  private static <T> T replacing(Class<T> type, T target, String name, Replacement replacement) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Call real = given -> method.invoke(target, given);
          try {
            return method.getName().equals(name)
                ? replacement.of(real, arguments)
                : real.with(arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
