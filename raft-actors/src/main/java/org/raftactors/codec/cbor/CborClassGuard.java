package org.raftactors.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches a class that Jackson can make from a single text, number or boolean, such as {@code
 * record Cents(@JsonValue long value)}. Jackson converts that item without the reader of its type.
 */
final class CborClassGuard extends CborGuard {

  private static final long serialVersionUID = 1L;

  private final transient List<CborItems.Rule> rules;

  private CborClassGuard(JsonDeserializer<?> reader, String place, List<CborItems.Rule> rules) {
    super(reader, place);
    this.rules = rules;
  }

  /** Returns the reader itself if its class has no such constructor. */
  static JsonDeserializer<?> ifNeeded(
      JsonDeserializer<?> reader, ValueInstantiator makes, BeanDescription bean) {
    List<CborItems.Rule> rules = new ArrayList<>();
    add(rules, makes.canCreateFromString(), String.class);
    add(rules, makes.canCreateFromBoolean(), Boolean.class);
    add(rules, makes.canCreateFromInt(), Integer.class);
    add(rules, makes.canCreateFromLong(), Long.class);
    add(rules, makes.canCreateFromBigInteger(), BigInteger.class);
    add(rules, makes.canCreateFromDouble(), Double.class);
    add(rules, makes.canCreateFromBigDecimal(), BigDecimal.class);
    if (rules.isEmpty()) {
      return reader;
    }
    // A constructor such as Account(long id) does not say that a number is an account.
    boolean isMeant =
        bean.findJsonValueAccessor() != null
            || Stream.concat(bean.getConstructors().stream(), bean.getFactoryMethods().stream())
                .anyMatch(it -> it.getParameterCount() == 1 && it.hasAnnotation(JsonCreator.class));
    return new CborClassGuard(reader, "", isMeant ? rules : List.of());
  }

  private static void add(List<CborItems.Rule> rules, boolean isTaken, Class<?> type) {
    if (isTaken) {
      rules.add(CborItems.of(type));
    }
  }

  @Override
  CborGuard around(JsonDeserializer<?> reader, String at) {
    return new CborClassGuard(reader, at, rules);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    JsonToken token = in.currentToken();
    boolean isAdmitted = !token.isScalarValue() || getObjectIdReader() != null;
    for (CborItems.Rule rule : rules) {
      isAdmitted = isAdmitted || rule.admits(in);
    }
    if (!isAdmitted) {
      doubtOf(in, handledType()).note();
    }
    return _delegatee.deserialize(in, context);
  }
}
