package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Puts a rule around one of Jackson's readers. The rule may depend on the field that it reads. */
class CborGuard extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  /** Lets Jackson read the value at which a parser stands. */
  @FunctionalInterface
  interface Jackson {
    @Nullable Object read(JsonParser in) throws IOException;
  }

  /** Reads a value by calling Jackson once, and watches or corrects that. */
  @FunctionalInterface
  interface Rule {
    @Nullable Object read(JsonParser in, DeserializationContext context, Jackson jackson)
        throws IOException;

    /** Tells whether the rule also holds where Jackson fills an existing value. */
    default boolean coversMerges() {
      return true;
    }
  }

  /** Gives the rule of a field, or of a whole value. The rule is null where none is needed. */
  private final transient Function<@Nullable BeanProperty, @Nullable Rule> rules;

  private final transient @Nullable Rule rule;

  CborGuard(JsonDeserializer<?> reader, Function<@Nullable BeanProperty, @Nullable Rule> rules) {
    this(reader, rules, rules.apply(null));
  }

  private CborGuard(
      JsonDeserializer<?> reader,
      Function<@Nullable BeanProperty, @Nullable Rule> rules,
      @Nullable Rule rule) {
    super(reader);
    this.rules = rules;
    this.rule = rule;
  }

  /** Such a field has no guard against conversions. */
  static boolean isLenient(@Nullable BeanProperty field) {
    JsonFormat format = field == null ? null : field.getAnnotation(JsonFormat.class);
    return format != null && format.lenient() == OptBoolean.TRUE;
  }

  @Override
  protected JsonDeserializer<Object> newDelegatingInstance(JsonDeserializer<?> reader) {
    return new CborGuard(reader, rules, rule);
  }

  @Override
  public JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty field) throws JsonMappingException {
    JsonDeserializer<?> reader = readerOf(_delegatee, context, field);
    Rule ofField = rules.apply(field);
    return ofField == null ? reader : new CborGuard(reader, rules, ofField);
  }

  /** Returns Jackson's reader as it is set up for one field. */
  static JsonDeserializer<?> readerOf(
      JsonDeserializer<?> reader, DeserializationContext context, @Nullable BeanProperty field)
      throws JsonMappingException {
    JavaType type =
        Objects.requireNonNullElseGet(
            context.getContextualType(), () -> context.constructType(reader.handledType()));
    return context.handlePrimaryContextualization(reader, field, type);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Jackson asks whether it is the same.
  public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
    JsonDeserializer<?> unwrapping = _delegatee.unwrappingDeserializer(names);
    return unwrapping == _delegatee ? this : newDelegatingInstance(unwrapping);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    return rule == null
        ? _delegatee.deserialize(in, context)
        : rule.read(in, context, from -> _delegatee.deserialize(from, context));
  }

  /** Jackson fills an existing value if a field is merged, or has a getter but no setter. */
  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context, Object into)
      throws IOException {
    return rule == null || !rule.coversMerges()
        ? super.deserialize(in, context, into)
        : rule.read(in, context, from -> super.deserialize(from, context, into));
  }
}
