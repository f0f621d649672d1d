package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Teaches the default codec two ordinary values that Jackson cannot read: Pekko's {@code Done}, and
 * a key of a map that wraps a number or an id with {@code @JsonValue}.
 */
final class CborExtraTypes extends SimpleModule {

  private static final long serialVersionUID = 1L;

  CborExtraTypes() {
    super(CborExtraTypes.class.getName());
  }

  @Override
  public void setupModule(SetupContext context) {
    addSerializer(Done.class, new DoneWriter());
    addDeserializer(Done.class, new DoneReader());
    super.setupModule(context);
    context.addKeyDeserializers(CborExtraTypes::findKeyReader);
  }

  /** Writes what a record without components does. */
  private static final class DoneWriter extends JsonSerializer<Done> {
    @Override
    public void serialize(Done value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeStartObject();
      out.writeEndObject();
    }
  }

  private static final class DoneReader extends JsonDeserializer<Done> {
    @Override
    public Done deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return in.isExpectedStartObjectToken() && in.nextToken() == JsonToken.END_OBJECT
          ? Done.getInstance()
          : (Done) context.handleUnexpectedToken(Done.class, in);
    }
  }

  /** Returns null where Jackson has its own way, which is a creator that takes a text. */
  private static @Nullable KeyDeserializer findKeyReader(
      JavaType type, DeserializationConfig config, BeanDescription withoutMembers) {
    if (type.isEnumType() || ClassUtil.isJDKClass(type.getRawClass())) {
      return null;
    }
    BeanDescription bean = config.introspect(type);
    AnnotatedMember content = bean.findJsonValueAccessor();
    List<AnnotatedWithParams> creators =
        Stream.<AnnotatedWithParams>concat(
                bean.getFactoryMethods().stream(), bean.getConstructors().stream())
            .filter(it -> it.getParameterCount() == 1)
            .toList();
    if (content == null || creators.stream().anyMatch(CborExtraTypes::takesText)) {
      return null;
    }
    return creators.stream()
        .filter(it -> it.getRawParameterType(0) == content.getRawType())
        .min(Comparator.comparing(it -> !it.hasAnnotation(JsonCreator.class)))
        .map(it -> new WrappedKey(it, config))
        .orElse(null);
  }

  private static boolean takesText(AnnotatedWithParams creator) {
    return creator.getRawParameterType(0).isAssignableFrom(String.class);
  }

  private static final class WrappedKey extends KeyDeserializer {
    private final AnnotatedWithParams creator;
    private final JavaType content;

    WrappedKey(AnnotatedWithParams creator, DeserializationConfig config) {
      creator.fixAccess(false);
      this.creator = creator;
      JavaType taken = creator.getParameterType(0);
      this.content =
          taken.isPrimitive()
              ? config.constructType(CborScalarGuard.boxed(taken.getRawClass()))
              : taken;
    }

    @Override
    public Object deserializeKey(String text, DeserializationContext context) throws IOException {
      Object read = context.findKeyDeserializer(content, null).deserializeKey(text, context);
      try {
        return creator.call1(read);
      } catch (Exception e) {
        throw context.instantiationException(creator.getDeclaringClass(), e);
      }
    }
  }
}
