package org.raftactors.cluster.node;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Makes a record in which every field has a value, down to its innermost records. */
final class RecordSamples {

  private final ActorRef<?> ref;
  private int number;

  RecordSamples(ActorRef<?> ref) {
    this.ref = ref;
  }

  Object of(Type type) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      return of((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isEnum()) {
      return plain.getEnumConstants()[0];
    }
    return plain.isRecord() ? record(plain) : scalar(plain);
  }

  private Object of(Class<?> container, Type[] elements) throws ReflectiveOperationException {
    if (container == Optional.class) {
      return Optional.of(of(elements[0]));
    } else if (container == List.class) {
      return List.of(of(elements[0]));
    } else if (container == Set.class) {
      return Set.of(of(elements[0]));
    } else if (container == Map.class) {
      return Map.of(of(elements[0]), of(elements[1]));
    }
    return container.cast(ref);
  }

  private Object record(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = of(components[i].getGenericType());
    }
    Constructor<?> constructor =
        type.getDeclaredConstructor(
            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }

  private Object scalar(Class<?> type) {
    return switch (type.getSimpleName()) {
      case "boolean", "Boolean" -> true;
      case "int", "Integer" -> ++number;
      case "long", "Long" -> (long) ++number;
      case "double", "Double" -> 0.5;
      case "String" -> "text-" + ++number;
      case "byte[]" -> new byte[] {1, -1};
      case "long[]" -> new long[] {1, 2, 3};
      case "ByteBuffer" -> ByteBuffer.wrap(new byte[] {1, -1});
      case "Duration" -> Duration.ofMillis(1500);
      default -> throw new IllegalArgumentException("add a sample of " + type.getName());
    };
  }
}
