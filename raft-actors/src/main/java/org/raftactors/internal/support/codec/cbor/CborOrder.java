package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.ResolvableSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the common collections whose order differs between JVMs, so that all replicas encode them
 * as the same bytes. A collection whose order a program can rely on keeps that order.
 */
final class CborOrder extends BeanSerializerModifier {

  private static final long serialVersionUID = 1L;

  /** Each JVM chooses the order of these classes at random. */
  private static final List<Class<?>> SHUFFLED =
      List.of(Set.of(1, 2).getClass(), Set.of(1, 2, 3).getClass(), Map.of(1, 1, 2, 2).getClass());

  /** The natural order of these classes is consistent with equals, as that of enums is. */
  private static final List<Class<?>> SORTABLE =
      List.of(String.class, Integer.class, Long.class, UUID.class);

  @Override
  public JsonSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    return sortingFor(type, serializer);
  }

  @Override
  public JsonSerializer<?> modifyMapSerializer(
      SerializationConfig config,
      MapType type,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    return sortingFor(type, serializer);
  }

  /** Jackson goes by the declared type, such as {@code Map}, if the elements have subtypes. */
  private static JsonSerializer<?> sortingFor(JavaType type, JsonSerializer<?> serializer) {
    boolean maySort =
        type.hasRawClass(HashSet.class) || SHUFFLED.stream().anyMatch(type::isTypeOrSuperTypeOf);
    return maySort ? new Sorting(type, serializer) : serializer;
  }

  /** Returns a set or map in the order in which it is written. */
  static Object asWritten(Object value) {
    boolean maySort = SHUFFLED.contains(value.getClass()) || value.getClass() == HashSet.class;
    return maySort ? inOrder(value) : value;
  }

  private static Object inOrder(Object value) {
    Collection<?> keys = value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value;
    if (keys.size() < 2) {
      return value;
    }
    Class<?> type = classOf(keys.iterator().next());
    // Jackson reads a Set as a HashSet, in which enum constants are ordered by identity hashes.
    boolean sorts =
        type.isEnum() || (SORTABLE.contains(type) && SHUFFLED.contains(value.getClass()));
    if (!sorts || !keys.stream().allMatch(key -> classOf(key) == type)) {
      return value;
    }
    return value instanceof Map<?, ?> map ? new TreeMap<>(map) : new TreeSet<>(keys);
  }

  private static Class<?> classOf(@Nullable Object key) {
    if (key instanceof Enum<?> constant) {
      return constant.getDeclaringClass();
    }
    return key == null ? Void.class : key.getClass();
  }

  /** Gives Jackson's own serializer a sorted copy, and the subtypes that a field declares. */
  private static final class Sorting extends ContainerSerializer<Object>
      implements ContextualSerializer, ResolvableSerializer {

    private static final long serialVersionUID = 1L;

    private final JavaType type;
    private final JsonSerializer<Object> delegate;

    @SuppressWarnings("unchecked") // It takes any collection, or any map.
    Sorting(JavaType type, JsonSerializer<?> delegate) {
      super(type);
      this.type = type;
      this.delegate = (JsonSerializer<Object>) delegate;
    }

    @Override
    public JavaType getContentType() {
      return type.getContentType();
    }

    @Override
    public @Nullable JsonSerializer<?> getContentSerializer() {
      return delegate instanceof ContainerSerializer<?> own ? own.getContentSerializer() : null;
    }

    @Override
    public boolean hasSingleElement(Object value) {
      return delegate instanceof ContainerSerializer<Object> own && own.hasSingleElement(value);
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
      return delegate instanceof ContainerSerializer<?> own
          ? new Sorting(type, own.withValueTypeSerializer(types))
          : this;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      delegate.serialize(asWritten(value), out, provider);
    }

    /** Does not sort, because a copy would have another type id. */
    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
        throws IOException {
      delegate.serializeWithType(value, out, provider, types);
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
      return delegate.isEmpty(provider, value);
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return new Sorting(type, provider.handlePrimaryContextualization(delegate, property));
    }

    @Override
    public void resolve(SerializerProvider provider) throws JsonMappingException {
      if (delegate instanceof ResolvableSerializer resolvable) {
        resolvable.resolve(provider);
      }
    }
  }
}
