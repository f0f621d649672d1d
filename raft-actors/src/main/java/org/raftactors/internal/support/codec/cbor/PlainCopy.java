package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.cbor.CborComparison.Rigor;

/**
 * Gives what encoding and decoding a value of a {@linkplain CborTypeCheck plain or copyable} class
 * would give, without the bytes. Collections are the only parts of such a value that can change. So
 * they are copied, with the records and options around them, and everything else is shared. A
 * record with code of its own is made again from its accessors, as Jackson would make it.
 */
public final class PlainCopy {

  /** More than the bytes of a number, a time or an id, and than the heads around a text. */
  private static final int ITEM_BYTES = 64;

  /**
   * The members of a record.
   *
   * @param bytes an upper bound for its names and its primitives
   */
  private record Shape(
      Constructor<?> constructor, List<Method> accessors, long bytes, boolean hasOwnCode) {}

  /** Is empty for a record that its module does not open. */
  private static final ClassValue<Optional<Shape>> SHAPES =
      new ClassValue<>() {
        @Override
        protected Optional<Shape> computeValue(Class<?> type) {
          Constructor<?> constructor = type.getDeclaredConstructors()[0];
          List<Method> accessors =
              Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
          JsonTypeName stored = type.getAnnotation(JsonTypeName.class);
          String name = type.getName() + (stored == null ? "" : stored.value());
          long bytes =
              sizeOf(name) + accessors.stream().mapToLong(it -> sizeOf(it.getName())).sum();
          return constructor.trySetAccessible()
                  && accessors.stream().allMatch(Method::trySetAccessible)
              ? Optional.of(
                  new Shape(
                      constructor, accessors, bytes, !PlainRecords.hasOnlyGeneratedCode(type)))
              : Optional.empty();
        }
      };

  /** The bytes that the value may still take. It is negative once only the codec can decide. */
  private long room;

  private PlainCopy(long room) {
    this.room = room;
  }

  /**
   * Copies a value.
   *
   * @return null if the codec might change or refuse the value, or write more than {@code maxBytes}
   */
  public static @Nullable Object of(Codec<?> codec, @Nullable Object value, long maxBytes) {
    CborExactReader reader = CborExactReader.of(codec);
    if (reader == null || value == null) {
      return null;
    }
    boolean isPlain = reader.needsNoCheck(value);
    if (!isPlain && !reader.isCopyable(value)) {
      return null;
    }
    PlainCopy copying = new PlainCopy(maxBytes);
    try {
      Object copy = copying.copy(value);
      boolean isSame =
          copy != null
              && copying.room >= 0
              && (isPlain || CborComparison.findChange(value, copy, Rigor.PASSING) == null);
      return isSame ? copy : null;
    } catch (ReflectiveOperationException | RuntimeException ofOwnCode) {
      return null; // The codec runs the same code, and reports its failure with a remedy.
    }
  }

  /** No codec writes half of a surrogate pair, so that counts as too large. */
  private static long sizeOf(String text) {
    return ITEM_BYTES + CodecCalls.utf8Length(text, Integer.MAX_VALUE);
  }

  private @Nullable Object copy(@Nullable Object value) throws ReflectiveOperationException {
    room -= ITEM_BYTES;
    if (room < 0) {
      return value;
    } else if (value instanceof Record record) {
      return copyOf(record);
    } else if (value instanceof String text) {
      room -= sizeOf(text);
    } else if (value instanceof Enum<?> constant) {
      room -= sizeOf(constant.name());
    } else if (value instanceof BigDecimal number) {
      room = number.getClass() == BigDecimal.class ? room - number.precision() : -1;
    } else if (value instanceof Optional<?> option) {
      return Optional.ofNullable(copy(option.orElse(null)));
    } else if (value instanceof List<?> list) {
      return fill(new ArrayList<>((int) Math.min(list.size(), room / ITEM_BYTES)), list);
    } else if (value instanceof Set<?> set) {
      return fill(new LinkedHashSet<>(), (Set<?>) CborOrder.asWritten(set));
    } else if (value instanceof Map<?, ?> map) {
      return copyOf(map);
    }
    return value;
  }

  private Object fill(Collection<@Nullable Object> copy, Collection<?> all)
      throws ReflectiveOperationException {
    for (var elements = all.iterator(); room >= 0 && elements.hasNext(); ) {
      copy.add(copy(elements.next()));
    }
    return copy;
  }

  private Object copyOf(Map<?, ?> map) throws ReflectiveOperationException {
    Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
    var entries = ((Map<?, ?>) CborOrder.asWritten(map)).entrySet().iterator();
    while (room >= 0 && entries.hasNext()) {
      Map.Entry<?, ?> entry = entries.next();
      room = entry.getKey() == null ? -1 : room;
      copy.put(copy(entry.getKey()), copy(entry.getValue()));
    }
    return copy;
  }

  @SuppressWarnings("ReferenceEquality") // A part that is shared needs no new record.
  private Object copyOf(Record record) throws ReflectiveOperationException {
    Shape shape = SHAPES.get(record.getClass()).orElse(null);
    if (shape == null) {
      room = -1;
      return record;
    }
    room -= shape.bytes();
    List<Method> accessors = shape.accessors();
    @Nullable Object[] parts = shape.hasOwnCode() ? partsOf(record, accessors) : null;
    for (int i = 0; i < accessors.size(); i++) {
      Class<?> type = accessors.get(i).getReturnType();
      if (type.isPrimitive()) {
        continue;
      }
      Object part = parts == null ? accessors.get(i).invoke(record) : parts[i];
      Object copy = part == null && type == Optional.class ? Optional.empty() : copy(part);
      if (copy != part) {
        parts = parts == null ? partsOf(record, accessors) : parts;
        parts[i] = copy;
      }
    }
    return parts == null ? record : shape.constructor().newInstance(parts);
  }

  private static @Nullable Object[] partsOf(Record record, List<Method> accessors)
      throws ReflectiveOperationException {
    @Nullable Object[] parts = new Object[accessors.size()];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = accessors.get(i).invoke(record);
    }
    return parts;
  }
}
