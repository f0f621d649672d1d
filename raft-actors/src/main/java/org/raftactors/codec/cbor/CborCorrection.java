package org.raftactors.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Corrects the values that one of Jackson's readers would not give back as they were written. */
final class CborCorrection extends DelegatingDeserializer {

  private static final long serialVersionUID = 1L;

  /** Returns the right value. The parser stands at the last item of the value. */
  @FunctionalInterface
  interface Rule {
    Object correct(Object read, JsonParser in) throws IOException;
  }

  private final transient Rule rule;

  CborCorrection(JsonDeserializer<?> reader, Rule rule) {
    super(reader);
    this.rule = rule;
  }

  @Override
  protected JsonDeserializer<Object> newDelegatingInstance(JsonDeserializer<?> reader) {
    return new CborCorrection(reader, rule);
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
    Object read = _delegatee.deserialize(in, context);
    return read == null ? null : rule.correct(read, in);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context, Object merged)
      throws IOException {
    Object read = super.deserialize(in, context, merged);
    return read == null ? null : rule.correct(read, in);
  }
}
