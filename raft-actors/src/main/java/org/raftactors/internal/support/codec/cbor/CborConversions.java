package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ContextualKeyDeserializer;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionLikeType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapLikeType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/**
 * Puts a guard around each of Jackson's readers that can convert an item. The readers of records,
 * lists and options only pass items on. A reader or creator of the application is its own rule.
 */
final class CborConversions extends BeanDeserializerModifier {

  private static final long serialVersionUID = 1L;

  private final transient ObjectMapper writing;

  CborConversions(ObjectMapper writing) {
    this.writing = writing;
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
    Class<?> type = bean.getBeanClass();
    if (reader instanceof BeanDeserializerBase ofClass) {
      // Jackson gives an inner class its outer object only if it finds its own reader.
      JsonDeserializer<?> guarded =
          ClassUtil.isNonStaticInnerClass(type)
              ? reader
              : CborSkipGuard.of(CborSetterGuard.ifNeeded(ofClass, writing), bean, writing);
      return keepingItem(guarded, ofClass.getValueInstantiator(), bean);
    }
    // Jackson describes a Long as a long, so only the reader knows which of them is declared.
    boolean isOfPlatform =
        type.isPrimitive()
            || ClassUtil.isJDKClass(type)
            || type.getName().startsWith("scala.math.");
    return reader instanceof StdScalarDeserializer && isOfPlatform
        ? new CborScalarGuard(reader, reader.handledType(), null)
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyEnumDeserializer(
      DeserializationConfig config,
      JavaType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return reader instanceof EnumDeserializer || ClassUtil.isJDKClass(type.getRawClass())
        ? new CborScalarGuard(reader, type.getRawClass(), null)
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyReferenceDeserializer(
      DeserializationConfig config,
      ReferenceType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return reader instanceof StdScalarDeserializer // OptionalLong and its relatives
        ? new CborScalarGuard(reader, type.getRawClass(), null)
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyArrayDeserializer(
      DeserializationConfig config,
      ArrayType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.getContentType().isPrimitive()
        ? new CborScalarGuard(reader, type.getRawClass(), null)
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyCollectionDeserializer(
      DeserializationConfig config,
      CollectionType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.isTypeOrSubTypeOf(Set.class) ? keepingSize(reader) : reader;
  }

  @Override
  public JsonDeserializer<?> modifyCollectionLikeDeserializer(
      DeserializationConfig config,
      CollectionLikeType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.isTypeOrSubTypeOf(scala.collection.Set.class) ? keepingSize(reader) : reader;
  }

  @Override
  public JsonDeserializer<?> modifyMapDeserializer(
      DeserializationConfig config,
      MapType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return modifyMapLikeDeserializer(config, type, bean, reader);
  }

  @Override
  public JsonDeserializer<?> modifyMapLikeDeserializer(
      DeserializationConfig config,
      MapLikeType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return takesAnyText(type.getKeyType()) ? reader : keepingSize(reader);
  }

  @Override
  public KeyDeserializer modifyKeyDeserializer(
      DeserializationConfig config, JavaType type, KeyDeserializer reader) {
    return !takesAnyText(type) && (type.isEnumType() || ClassUtil.isJDKClass(type.getRawClass()))
        ? new KeyGuard(reader, type.getRawClass(), null)
        : reader;
  }

  /**
   * Notices that a set or a map has fewer elements than were stored, because some are now equal.
   */
  private static CborGuard keepingSize(JsonDeserializer<?> reader) {
    return new CborGuard(
        reader,
        field ->
            CborGuard.isLenient(field)
                ? null
                : sizeRule(new CborDoubt(field, reader.handledType())));
  }

  private static CborGuard.Rule sizeRule(CborDoubt doubt) {
    return (in, context, jackson) -> {
      if (!in.currentToken().isStructStart()) {
        return jackson.read(in);
      }
      CborElements stored = new CborElements(in, element -> true);
      Object read = jackson.read(stored);
      if (sizeOf(read) < stored.count()) {
        doubt.note("a collection with equal elements or keys", String.valueOf(stored.count()));
      }
      return read;
    };
  }

  private static int sizeOf(@Nullable Object read) {
    if (read instanceof Collection<?> all) {
      return all.size();
    } else if (read instanceof Map<?, ?> map) {
      return map.size();
    }
    return read instanceof scala.collection.Iterable<?> all ? all.size() : Integer.MAX_VALUE;
  }

  /**
   * Watches a class that Jackson can make from a single text, number or boolean, such as {@code
   * record Cents(@JsonValue long value)}. Jackson converts that item without the reader of its
   * type.
   */
  private static JsonDeserializer<?> keepingItem(
      JsonDeserializer<?> reader, ValueInstantiator makes, BeanDescription bean) {
    List<CborItems.Rule> rules = CborItems.takenBy(makes);
    if (rules.isEmpty() || reader.getObjectIdReader() != null) {
      return reader;
    }
    // A constructor such as Account(long id) does not say that a number is an account.
    boolean isMeant =
        bean.findJsonValueAccessor() != null
            || Stream.concat(bean.getConstructors().stream(), bean.getFactoryMethods().stream())
                .anyMatch(it -> it.getParameterCount() == 1 && it.hasAnnotation(JsonCreator.class));
    List<CborItems.Rule> meant = isMeant ? rules : List.of();
    return new CborGuard(
        reader,
        field -> {
          boolean readsIds = field != null && field.getAnnotation(JsonIdentityInfo.class) != null;
          return readsIds || CborGuard.isLenient(field)
              ? null
              : itemRule(meant, new CborDoubt(field, reader.handledType()));
        });
  }

  private static CborGuard.Rule itemRule(List<CborItems.Rule> rules, CborDoubt doubt) {
    return (in, context, jackson) -> {
      boolean isAdmitted = !in.currentToken().isScalarValue();
      for (CborItems.Rule rule : rules) {
        isAdmitted = isAdmitted || rule.admits(in);
      }
      if (!isAdmitted) {
        doubt.note(in.currentToken(), CborItems.contentOf(in));
      }
      return jackson.read(in);
    };
  }

  private static boolean takesAnyText(JavaType key) {
    return key.getRawClass().isAssignableFrom(String.class);
  }

  /** Jackson gives each key of a map as a text, also one that is stored as a number. */
  private static final class KeyGuard extends KeyDeserializer implements ContextualKeyDeserializer {
    private static final String KEY = "the key of a map";

    private final KeyDeserializer reader;
    private final Class<?> type;
    private final CborDoubt doubt;

    KeyGuard(KeyDeserializer reader, Class<?> type, @Nullable BeanProperty field) {
      this.reader = reader;
      this.type = type;
      this.doubt = new CborDoubt(field, type);
    }

    @Override
    public KeyDeserializer createContextual(
        DeserializationContext context, @Nullable BeanProperty property)
        throws JsonMappingException {
      KeyDeserializer own =
          reader instanceof ContextualKeyDeserializer it
              ? it.createContextual(context, property)
              : reader;
      return CborGuard.isLenient(property) ? own : new KeyGuard(own, type, property);
    }

    @Override
    public @Nullable Object deserializeKey(String text, DeserializationContext context)
        throws IOException {
      Object read;
      try {
        read = reader.deserializeKey(text, context);
      } catch (MismatchedInputException e) {
        String advice = CborDoubt.conversion(KEY, type);
        throw MismatchedInputException.from(context.getParser(), type, e.getOriginalMessage())
            .withCause(new CodecException(advice, advice, e));
      }
      if (read == null || !CborItems.keepsText(text, read)) {
        doubt.note(KEY, text);
      }
      return read;
    }
  }
}
