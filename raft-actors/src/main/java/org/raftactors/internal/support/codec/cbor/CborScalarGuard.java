package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.util.AccessPattern;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.time.DateTimeException;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/** Holds the items of a number, text, time, enum or array of primitives against their rule. */
final class CborScalarGuard extends DelegatingDeserializer {

  private static final long serialVersionUID = 1L;

  private final Class<?> type;
  private final boolean takesText;
  private final transient CborDoubt doubt;
  private final transient CborItems.Rule rule;

  /** The kind of item that needs no look, or null. Jackson refuses a number that is too large. */
  private final @Nullable JsonToken usual;

  /** The rule for the elements of a stored list, or null if the type takes no list. */
  private final transient CborItems.@Nullable Rule ofElements;

  CborScalarGuard(JsonDeserializer<?> reader, Class<?> type, @Nullable BeanProperty field) {
    super(reader);
    this.doubt = new CborDoubt(field, type);
    this.type = type;
    Class<?> boxed = boxed(type);
    this.takesText = CborItems.takesText(boxed);
    this.rule = CborItems.of(boxed);
    if (boxed == Long.class || boxed == Integer.class) {
      this.usual = JsonToken.VALUE_NUMBER_INT;
    } else {
      this.usual = type == String.class ? JsonToken.VALUE_STRING : null;
    }
    if (type.isArray()) {
      this.ofElements = CborItems.of(boxed(type.getComponentType()));
    } else {
      this.ofElements = CborItems.takesListOfNumbers(type) ? CborItems.INT : null;
    }
  }

  static Class<?> boxed(Class<?> type) {
    return MethodType.methodType(type).wrap().returnType();
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
    return new CborScalarGuard(reader, type, null);
  }

  @Override
  public JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty field) throws JsonMappingException {
    JsonDeserializer<?> reader = CborGuard.readerOf(_delegatee, context, field);
    return CborGuard.isLenient(field) ? reader : new CborScalarGuard(reader, type, field);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    JsonToken token = in.currentToken();
    try {
      if (token == usual || rule.admits(in)) {
        return _delegatee.deserialize(in, context);
      } else if (token == JsonToken.START_ARRAY && ofElements != null) {
        return readList(in, context, ofElements);
      }
      String item = CborItems.contentOf(in);
      boolean isText = token == JsonToken.VALUE_STRING && takesText;
      String text = !isText && CborExactReader.converts(context) ? in.getValueAsString() : null;
      Object read = _delegatee.deserialize(in, context);
      if (read == null
          || !(isText ? CborItems.keepsText(item, read) : read.toString().equals(text))) {
        doubt.note(token, item);
      }
      return read;
    } catch (JsonProcessingException | DateTimeException | NumberFormatException e) {
      String problem =
          type.isEnum() && token == JsonToken.VALUE_STRING
              ? "%s lacks a stored constant: declare it, or give a renamed constant its old name with @JsonProperty"
                  .formatted(type.getName())
              : CborDoubt.conversion(token, type);
      throw MismatchedInputException.from(in, type, String.valueOf(e.getMessage()))
          .withCause(new CodecException(problem, problem, e));
    }
  }

  private @Nullable Object readList(
      JsonParser in, DeserializationContext context, CborItems.Rule each) throws IOException {
    CborElements elements = new CborElements(in, each);
    Object read = _delegatee.deserialize(elements, context);
    JsonToken other = elements.unexpected();
    if (read == null || other != null) {
      String stored = other == null ? "a list" : "a list with " + CborItems.kindOf(other);
      doubt.note(stored, String.valueOf(elements.count()));
    }
    return read;
  }

  /** Jackson stores a text, an int, a double and a boolean without the name of their class. */
  @Override
  public @Nullable Object deserializeWithType(
      JsonParser in, DeserializationContext context, TypeDeserializer types) throws IOException {
    return in.currentToken().isScalarValue()
        ? deserialize(in, context)
        : _delegatee.deserializeWithType(in, context, types);
  }

  @Override
  public AccessPattern getNullAccessPattern() {
    return type.isPrimitive() ? AccessPattern.DYNAMIC : _delegatee.getNullAccessPattern();
  }

  @Override
  public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
    if (type.isPrimitive()) {
      doubt.note(JsonToken.VALUE_NULL, "");
    }
    return _delegatee.getNullValue(context);
  }

  @Override
  public @Nullable Object getAbsentValue(DeserializationContext context)
      throws JsonMappingException {
    return _delegatee.getAbsentValue(context);
  }
}
