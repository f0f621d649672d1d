package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/**
 * Compares what Jackson writes of a class with what it reads of it, once for each class. Jackson
 * takes every {@code getX()} and {@code isX()} for a value, also where reading refuses it: such a
 * value is derived from the others, and left out. All else is written as Jackson does it.
 */
final class CborProperties extends BeanSerializerModifier {

  private static final long serialVersionUID = 1L;

  /** For classes that no release could read back, or that are new. */
  static final Consumer<String> REFUSED =
      loss -> {
        throw new CodecException(loss);
      };

  private final transient ObjectMapper mapper;
  private final transient Consumer<String> lossy;

  /**
   * For one mapper.
   *
   * @param mapper that reads what it writes
   * @param lossy is told of a class whose constructor takes a value that nothing gives back
   */
  CborProperties(ObjectMapper mapper, Consumer<String> lossy) {
    this.mapper = mapper;
    this.lossy = lossy;
  }

  @Override
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
    if (serializer instanceof ToEmptyObjectSerializer
        && !config.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS)) {
      refuseParameters(bean);
    }
    // The type of an option carries the serializer of its content, so no reader can be made for it.
    if (!(serializer instanceof BeanSerializerBase whole) || whole.usesObjectId()) {
      return serializer;
    }
    CborReading reading = reading(bean);
    if (reading == null) {
      return serializer;
    }
    Map<String, BeanPropertyWriter> written = new LinkedHashMap<>();
    for (var properties = whole.properties(); properties.hasNext(); ) {
      if (properties.next() instanceof BeanPropertyWriter property) {
        written.put(property.getName(), property);
      }
    }
    Map<String, BeanPropertyWriter> derived = new HashMap<>(written);
    derived.keySet().removeIf(name -> reading.reads(name, written.keySet()));
    written.keySet().removeAll(derived.keySet());
    // A case class of which nothing is written would come back as Deposit(null, 0).
    boolean lostWhole = written.isEmpty() && CborLanguage.SCALA.compiled(bean.getBeanClass());
    for (String name : reading.losses(written.keySet())) {
      // Without the derived values it could be read, though as another one.
      (derived.isEmpty() && !lostWhole ? lossy : REFUSED).accept(text(bean, name));
    }
    return derived.isEmpty() ? serializer : new CborBean(whole, written.values(), derived);
  }

  /** A class of which nothing is written would be read with the defaults of its parameters. */
  private void refuseParameters(BeanDescription bean) {
    CborReading reading = reading(bean);
    if (reading != null) {
      reading.losses(Set.of()).forEach(name -> REFUSED.accept(text(bean, name)));
    }
  }

  /** Null if the class is read in a way of its own, which knows more than names of properties. */
  private @Nullable CborReading reading(BeanDescription bean) {
    if (Throwable.class.isAssignableFrom(bean.getBeanClass())) {
      return null;
    }
    try {
      var context = (DefaultDeserializationContext) mapper.getDeserializationContext();
      var reader =
          context
              .createDummyInstance(mapper.getDeserializationConfig())
              .findContextualValueDeserializer(bean.getType(), null);
      return unwrapped(reader) instanceof BeanDeserializerBase properties
              && !properties.getValueInstantiator().canCreateUsingDelegate()
              && !properties.getValueInstantiator().canCreateUsingArrayDelegate()
          ? new CborReading(
              properties, mapper.getDeserializationConfig().introspect(properties.getValueType()))
          : null;
    } catch (JsonMappingException e) {
      return null; // reading says so, too, and better
    }
  }

  /** Returns Jackson's own reader within all guards. */
  static JsonDeserializer<?> unwrapped(JsonDeserializer<?> reader) {
    return reader instanceof CborGuard ? unwrapped(reader.getDelegatee()) : reader;
  }

  private static String text(BeanDescription bean, String lost) {
    if (bean.getBeanClass().isRecord()) {
      return "the component \"%s\" of %s would be lost: remove the annotation that keeps it from being written, such as the access WRITE_ONLY, or use @JsonIgnore if it may be lost"
          .formatted(lost, bean.getBeanClass().getName());
    }
    return "the constructor of %s takes \"%s\", which would be lost: %s, or give it a method get%s() or an annotation @JsonProperty"
        .formatted(
            bean.getBeanClass().getName(),
            lost,
            CborLanguage.of(bean.getBeanClass())
                .map(language -> "make it a public val and use " + language.factory())
                .orElse("make it a record"),
            Character.toUpperCase(lost.charAt(0)) + lost.substring(1));
  }
}
