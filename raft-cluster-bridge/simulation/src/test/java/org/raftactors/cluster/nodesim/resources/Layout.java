package org.raftactors.cluster.nodesim.resources;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.applying.WriteBehind;

/**
 * The size and the references of the objects of one class, in a JVM with compressed references. The
 * fields of the JDK's classes are closed to reflection, so they are read with {@code Unsafe}.
 */
final class Layout {

  /** The simulation itself, and what is fixed or shared by all simulated processes. */
  private static final List<String> OUTSIDE =
      List.of(
          "org.raftactors.cluster.nodesim.",
          "org.raftactors.fixtures.files.",
          "org.raftactors.journal.nodesim.",
          "org.raftactors.journal.testing.",
          "org.raftactors.testkit.",
          "org.raftactors.state.internal.storage.Memory",
          "org.apache.pekko.serialization.",
          "com.typesafe.config.",
          "com.fasterxml.",
          "ch.qos.logback.",
          "java.lang.invoke.",
          "java.lang.reflect.");

  private static final List<Class<?>> FIXED =
      List.of(
          Class.class,
          ClassLoader.class,
          Module.class,
          Thread.class,
          ThreadGroup.class,
          Reference.class,
          ActorPath.class);

  /** The classes of the simulation that lead to the actors and to the tasks of the timers. */
  private static final List<String> PASSED =
      Stream.of("SimulatedProvider", "ProcessScheduler$Task", "SimulatedProcess$$Lambda")
          .map(name -> "org.raftactors.cluster.nodesim.process." + name)
          .toList();

  /** Each of these leads to the whole actor system, so a pool ends there. */
  private static final List<Class<?>> BORDERS =
      List.of(
          ActorRef.class,
          RecipientRef.class,
          ActorContext.class,
          TypedActorContext.class,
          ClassicActorSystemProvider.class,
          Extension.class,
          org.apache.pekko.actor.typed.Extension.class,
          org.apache.pekko.actor.typed.Scheduler.class,
          Executor.class,
          WriteBehind.class); // The shared state store would lead through it to all other replicas.

  private static final MethodHandle OFFSET = unsafe("objectFieldOffset", long.class, Field.class);
  private static final MethodHandle READ =
      unsafe("getObject", Object.class, Object.class, long.class);

  private static final ClassValue<Layout> ALL =
      new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
          return new Layout(type);
        }
      };

  final boolean isOutside;
  final boolean isBorder;
  final @Nullable Pool pool;
  private final int elementBytes;
  private final int bytes;
  private final long[] offsets;
  private final Field[] opened;

  private Layout(Class<?> type) {
    String name = type.getName();
    isOutside =
        (OUTSIDE.stream().anyMatch(name::startsWith) && PASSED.stream().noneMatch(name::startsWith))
            || FIXED.stream().anyMatch(each -> each.isAssignableFrom(type));
    isBorder = BORDERS.stream().anyMatch(each -> each.isAssignableFrom(type));
    pool = Stream.of(Pool.values()).filter(each -> each.isHeldBy(name)).findFirst().orElse(null);
    elementBytes = type.isArray() ? bytesOf(type.getComponentType()) : 0;
    List<Field> fields = new ArrayList<>();
    for (Class<?> each = type; each != null && !isOutside; each = each.getSuperclass()) {
      fields.addAll(Arrays.asList(each.getDeclaredFields()));
    }
    fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
    bytes = (12 + fields.stream().mapToInt(field -> bytesOf(field.getType())).sum() + 7) & ~7;
    fields.removeIf(field -> field.getType().isPrimitive());
    boolean hasOffsets = !type.isRecord() && !type.isHidden();
    offsets = fields.stream().filter(any -> hasOffsets).mapToLong(Layout::offsetOf).toArray();
    opened =
        fields.stream()
            .filter(each -> !hasOffsets && each.trySetAccessible())
            .toArray(Field[]::new);
  }

  static Layout of(Object object) {
    return ALL.get(object.getClass());
  }

  long bytes(Object object) {
    return elementBytes == 0 ? bytes : 16 + (long) elementBytes * Array.getLength(object);
  }

  /** Passes on each reference of an object, which may be null. */
  void references(Object object, Consumer<Object> visitor) {
    if (object instanceof Object[] array) {
      for (Object element : array) {
        visitor.accept(element);
      }
    }
    try {
      for (long offset : offsets) {
        visitor.accept((Object) READ.invokeExact(object, offset));
      }
      for (Field field : opened) {
        visitor.accept(field.get(object));
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot read the fields of " + object.getClass(), e);
    }
  }

  private static int bytesOf(Class<?> type) {
    if (type == long.class || type == double.class) {
      return 8;
    } else if (type == char.class || type == short.class) {
      return 2;
    }
    return type == byte.class || type == boolean.class ? 1 : 4;
  }

  private static long offsetOf(Field field) {
    try {
      return (long) OFFSET.invokeExact(field);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot find " + field, e);
    }
  }

  private static MethodHandle unsafe(String method, Class<?> result, Class<?>... parameters) {
    try {
      Class<?> type = Class.forName("sun.misc.Unsafe");
      Field instance = type.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      return MethodHandles.publicLookup()
          .findVirtual(type, method, MethodType.methodType(result, parameters))
          .bindTo(instance.get(null));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM cannot show its heap", e);
    }
  }
}
