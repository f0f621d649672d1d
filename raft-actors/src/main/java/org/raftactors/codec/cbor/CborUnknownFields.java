package org.raftactors.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Warns when a class with {@code ignoreUnknown} skips a stored value. That annotation is usual for
 * the web, but it lets a renamed field come back as null, and lets old code erase a new field.
 */
final class CborUnknownFields extends DeserializationProblemHandler {

  private final ObjectMapper writing;
  private final Consumer<String> warnings;

  /** The names that each such class writes. Those of derived values are unknown to its reader. */
  private final Map<Class<?>, Set<String>> ownNames = new ConcurrentHashMap<>();

  private CborUnknownFields(ObjectMapper writing, Consumer<String> warnings) {
    this.writing = writing;
    this.warnings = warnings;
  }

  static void addTo(ObjectMapper reading, ObjectMapper writing, Consumer<String> warnings) {
    CborUnknownFields handler = new CborUnknownFields(writing, warnings);
    reading.addHandler(handler);
    reading.registerModule(
        new SimpleModule(CborUnknownFields.class.getName())
            .setDeserializerModifier(
                new BeanDeserializerModifier() {
                  private static final long serialVersionUID = 1L;

                  @Override
                  public BeanDeserializerBuilder updateBuilder(
                      DeserializationConfig config,
                      BeanDescription bean,
                      BeanDeserializerBuilder builder) {
                    handler.takeOver(bean, builder);
                    return builder;
                  }
                }));
  }

  /** Otherwise Jackson would skip the value without asking a handler. */
  private void takeOver(BeanDescription bean, BeanDeserializerBuilder builder) {
    JsonIgnoreProperties ignored = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
    JsonFormat format = bean.getClassAnnotations().get(JsonFormat.class);
    boolean hasNames = format == null || format.shape() != JsonFormat.Shape.ARRAY;
    if (ignored != null
        && ignored.ignoreUnknown()
        && hasNames
        && builder.getBuildMethod() == null) {
      ownNames.put(
          bean.getBeanClass(),
          writing.getSerializationConfig().introspect(bean.getType()).findProperties().stream()
              .map(BeanPropertyDefinition::getName)
              .collect(Collectors.toSet()));
      builder.setIgnoreUnknownProperties(false);
    }
  }

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser in,
      JsonDeserializer<?> reader,
      Object value,
      String field)
      throws IOException {
    Set<String> own = ownNames.get(reader.handledType());
    if (own == null) {
      return false;
    }
    if (!own.contains(field)
        && !field.equals("@type")
        && !in.hasToken(JsonToken.VALUE_NULL)
        && context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)) {
      // It does not name the field, whose name could be the key of a map.
      warnings.accept(
          "%s skips a stored field that it does not declare, because it has ignoreUnknown. Storing it again erases that field: declare it, or name it in @JsonIgnoreProperties if it may be lost"
              .formatted(reader.handledType().getName()));
    }
    in.skipChildren();
    return true;
  }
}
