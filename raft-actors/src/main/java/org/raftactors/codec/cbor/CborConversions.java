package org.raftactors.codec.cbor;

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
import java.util.Set;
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
      return CborClassGuard.ifNeeded(guarded, ofClass.getValueInstantiator(), bean);
    }
    // Jackson describes a Long as a long, so only the reader knows which of them is declared.
    boolean isOfPlatform =
        type.isPrimitive()
            || ClassUtil.isJDKClass(type)
            || type.getName().startsWith("scala.math.");
    return reader instanceof StdScalarDeserializer && isOfPlatform
        ? new CborScalarGuard(reader, "", reader.handledType())
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyEnumDeserializer(
      DeserializationConfig config,
      JavaType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return reader instanceof EnumDeserializer || ClassUtil.isJDKClass(type.getRawClass())
        ? new CborScalarGuard(reader, "", type.getRawClass())
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyReferenceDeserializer(
      DeserializationConfig config,
      ReferenceType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return reader instanceof StdScalarDeserializer // OptionalLong and its relatives
        ? new CborScalarGuard(reader, "", type.getRawClass())
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyArrayDeserializer(
      DeserializationConfig config,
      ArrayType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.getContentType().isPrimitive()
        ? new CborScalarGuard(reader, "", type.getRawClass())
        : reader;
  }

  @Override
  public JsonDeserializer<?> modifyCollectionDeserializer(
      DeserializationConfig config,
      CollectionType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.isTypeOrSubTypeOf(Set.class) ? new CborSizeGuard(reader, "") : reader;
  }

  @Override
  public JsonDeserializer<?> modifyCollectionLikeDeserializer(
      DeserializationConfig config,
      CollectionLikeType type,
      BeanDescription bean,
      JsonDeserializer<?> reader) {
    return type.isTypeOrSubTypeOf(scala.collection.Set.class)
        ? new CborSizeGuard(reader, "")
        : reader;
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
    return takesAnyText(type.getKeyType()) ? reader : new CborSizeGuard(reader, "");
  }

  @Override
  public KeyDeserializer modifyKeyDeserializer(
      DeserializationConfig config, JavaType type, KeyDeserializer reader) {
    return !takesAnyText(type) && (type.isEnumType() || ClassUtil.isJDKClass(type.getRawClass()))
        ? new KeyGuard(reader, "", type.getRawClass())
        : reader;
  }

  private static boolean takesAnyText(JavaType key) {
    return key.getRawClass().isAssignableFrom(String.class);
  }

  /** Jackson gives each key of a map as a text, also one that is stored as a number. */
  private static final class KeyGuard extends KeyDeserializer implements ContextualKeyDeserializer {
    private final KeyDeserializer reader;
    private final String place;
    private final Class<?> type;

    KeyGuard(KeyDeserializer reader, String place, Class<?> type) {
      this.reader = reader;
      this.place = place;
      this.type = type;
    }

    @Override
    public KeyDeserializer createContextual(
        DeserializationContext context, @Nullable BeanProperty property)
        throws JsonMappingException {
      KeyDeserializer own =
          reader instanceof ContextualKeyDeserializer it
              ? it.createContextual(context, property)
              : reader;
      return CborGuard.asksForConversions(property)
          ? own
          : new KeyGuard(own, CborDoubt.placeOf(property), type);
    }

    @Override
    public @Nullable Object deserializeKey(String text, DeserializationContext context)
        throws IOException {
      Object read;
      try {
        read = reader.deserializeKey(text, context);
      } catch (MismatchedInputException e) {
        throw MismatchedInputException.from(context.getParser(), type, e.getOriginalMessage())
            .withCause(new CodecException(problem(), problem(), e));
      }
      if (read == null || !CborItems.keepsText(text, read)) {
        new CborDoubt(place, problem(), text).note();
      }
      return read;
    }

    private String problem() {
      return CborDoubt.conversion("the key of a map", type);
    }
  }
}
