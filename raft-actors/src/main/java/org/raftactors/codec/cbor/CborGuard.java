package org.raftactors.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Watches one of Jackson's readers, and knows the field that it reads. It changes no value. A field
 * with {@code @JsonFormat(lenient = TRUE)} has no guard.
 */
abstract class CborGuard extends DelegatingDeserializer {

  private static final long serialVersionUID = 1L;

  /** As in {@link CborDoubt}. */
  final String place;

  /** The text for each kind of item, because a list can have a doubt about each of its elements. */
  private final transient Map<JsonToken, String> problems = new ConcurrentHashMap<>();

  CborGuard(JsonDeserializer<?> reader, String place) {
    super(reader);
    this.place = place;
  }

  abstract CborGuard around(JsonDeserializer<?> reader, String at);

  @Override
  protected final JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
    return around(reader, place);
  }

  @Override
  public final JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) throws JsonMappingException {
    JavaType type =
        Objects.requireNonNullElseGet(
            context.getContextualType(), () -> context.constructType(handledType()));
    JsonDeserializer<?> reader = context.handlePrimaryContextualization(_delegatee, property, type);
    return forField(reader, property);
  }

  /** Returns the reader with a guard, or without one if the field needs none. */
  JsonDeserializer<?> forField(JsonDeserializer<?> reader, @Nullable BeanProperty property) {
    return asksForConversions(property) ? reader : around(reader, CborDoubt.placeOf(property));
  }

  static boolean asksForConversions(@Nullable BeanProperty property) {
    JsonFormat format = property == null ? null : property.getAnnotation(JsonFormat.class);
    return format != null && format.lenient() == OptBoolean.TRUE;
  }

  @Override
  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Jackson asks whether it is the same.
  public final JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
    JsonDeserializer<?> unwrapping = _delegatee.unwrappingDeserializer(names);
    return unwrapping == _delegatee ? this : around(unwrapping, place);
  }

  /** Returns a doubt about the item at which the parser stands. */
  final CborDoubt doubtOf(JsonParser in, Class<?> declared) throws IOException {
    return doubtOf(in.currentToken(), CborItems.contentOf(in), declared);
  }

  /** One guard must always name the same declared type. */
  final CborDoubt doubtOf(JsonToken kind, Object item, Class<?> declared) {
    String problem = problems.computeIfAbsent(kind, it -> CborDoubt.conversion(it, declared));
    return new CborDoubt(place, problem, item);
  }
}
