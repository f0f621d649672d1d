package org.raftactors.testkit.internal.actors;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;

/**
 * Shows recorded commands to the checks, since they bypass {@link ObservedMachine#apply}. It notes
 * what a leader runs at each log position, and reports that command when a replica writes the
 * changes of that position. Belongs to one instance of a state machine.
 */
final class ObservedRecorder<C, Q, R> {

  private static final int SHARING = 16;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Evaluated(byte[] command, byte[] result) {}

  private final Cluster<C, Q, R, ?> cluster;
  private final KeepingCodec<C> commands;
  private @Nullable ObservedMachine<C, Q, R> machine;

  ObservedRecorder(Cluster<C, Q, R, ?> cluster, KeepingCodec<C> commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  ObservedMachine<C, Q, R> reportTo(ObservedMachine<C, Q, R> observed) {
    machine = observed;
    return observed;
  }

  Recorder around(Recorder real) {
    Recorder drafting = replacing(Recorder.class, real, "draft", none -> around(real.draft()));
    Recorder observed = replacing(Recorder.class, drafting, "redo", given -> redo(real, given));
    return real.records() ? observed : real;
  }

  private Recorder.Draft around(Recorder.Draft draft) {
    return replacing(Recorder.Draft.class, draft, "run", given -> run(draft, given));
  }

  /** Gives a command one generator, as a recording leader does, but one that a seed can repeat. */
  static BatchContext repeatable(BatchContext context) {
    long ofEntry = (context.timestamp().toEpochMilli() << 20) + context.index();
    var random = new SplittableRandom(ofEntry ^ ((long) context.placeInEntry() << 48));
    return replacing(BatchContext.class, context, "random", none -> random);
  }

  /**
   * Shows the single commands of successive entries as those of one entry. In a cluster, batches
   * and messages share an index only by chance, so a row that is named by it would pass most tests.
   */
  static BatchContext sharingItsIndex(BatchContext context, long before) {
    var shown = replacing(BatchContext.class, context, "index", none -> before / SHARING + 1);
    shown = replacing(BatchContext.class, shown, "placeInEntry", none -> (int) (before % SHARING));
    return replacing(BatchContext.class, shown, "commandsInEntry", none -> SHARING);
  }

  @SuppressWarnings("unchecked") // The draft runs the state machine of these types.
  private Object run(Recorder.Draft draft, Object[] arguments) {
    ApplyContext context = (ApplyContext) arguments[0];
    byte[] command = commands.bytesOf((C) arguments[1]);
    ApplyContext shown = repeatable(new ObservedMachine.Unnamed(context, cluster.log()));
    try {
      R result = (R) draft.run(shown, arguments[1], (boolean) arguments[2], (Changes) arguments[3]);
      byte[] encoded = LocalPartition.encode(cluster.plan().codecs().result(), result, context);
      cluster.log().evaluated.put(positionOf(context), new Evaluated(command, encoded));
      return result;
    } catch (Throwable e) {
      String what = ReadableBytes.text(command) + " throws " + e;
      cluster.trace().add("leader", what);
      context.typeName().ifPresent(cluster.log().thrown::add);
      if (e instanceof Error) {
        cluster.findings().violated(Checks.RULES, what);
      }
      throw e;
    }
  }

  private Evaluated redo(Recorder real, Object[] arguments) {
    ApplyContext context = (ApplyContext) arguments[0];
    byte[] changes = (byte[]) arguments[1];
    Evaluated ran = cluster.log().evaluated.get(positionOf(context));
    Objects.requireNonNull(ran, "no leader has run a command at the position of this record");
    Objects.requireNonNull(machine).applying(context, ran.command());
    real.redo(context, changes);
    cluster.calls().judge.recorded(changes);
    machine.applied(context, ran.command(), ran.result(), changes);
    return ran;
  }

  private static List<Long> positionOf(ApplyContext context) {
    return List.of(context.term(), context.index(), (long) context.placeInEntry());
  }

  /** Passes all calls on to a target, apart from those of one method. */
  private static <T> T replacing(
      Class<T> type, T target, String name, Function<Object[], Object> instead) {
    InvocationHandler handler =
        (proxy, method, given) -> {
          try {
            return method.getName().equals(name)
                ? instead.apply(given)
                : method.invoke(target, given);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
