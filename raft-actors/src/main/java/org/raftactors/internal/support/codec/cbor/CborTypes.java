package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the types that a value can contain, by the fields and the subtypes of its classes. */
final class CborTypes {

  private CborTypes() {}

  /** Returns one type for each class, beginning with the given one. */
  static Collection<JavaType> within(MapperConfig<?> config, Class<?> root) {
    Map<Class<?>, JavaType> found = new LinkedHashMap<>();
    collect(config, config.constructType(root), found);
    return found.values();
  }

  private static void collect(
      MapperConfig<?> config, JavaType type, Map<Class<?>, JavaType> found) {
    boolean isNew = found.putIfAbsent(type.getRawClass(), type) == null;
    type.getBindings().getTypeParameters().forEach(each -> collect(config, each, found));
    if (type.isArrayType()) {
      collect(config, type.getContentType(), found);
    } else if (isNew && !ClassUtil.isJDKClass(type.getRawClass())) {
      subtypesOf(config, type).forEach(subtype -> collect(config, subtype, found));
      annotated(config, type).fields().forEach(field -> collect(config, field.getType(), found));
    }
  }

  static List<JavaType> subtypesOf(MapperConfig<?> config, JavaType type) {
    return config
        .getSubtypeResolver()
        .collectAndResolveSubtypesByClass(config, annotated(config, type))
        .stream()
        .map(named -> config.constructType(named.getType()))
        .toList();
  }

  private static AnnotatedClass annotated(MapperConfig<?> config, JavaType type) {
    return AnnotatedClassResolver.resolve(config, type, config);
  }

  /**
   * Tells whether Jackson writes each record within a class by its components, and can make a
   * reader for each type there. It writes a record that is a map's entry as a map, for example, and
   * makes the reader for a class of a sealed type only when it meets a value of that class.
   */
  static boolean hasOnlyOrdinaryRecords(ObjectMapper mapper, Class<?> root) {
    SerializerProvider writers = mapper.getSerializerProviderInstance();
    DeserializationContext readers =
        ((DefaultDeserializationContext) mapper.getDeserializationContext())
            .createDummyInstance(mapper.getDeserializationConfig());
    try {
      for (JavaType type : within(mapper.getSerializationConfig(), root)) {
        var unused = readers.findContextualValueDeserializer(type, null);
        if (type.isRecordType()
            && !(writers.findValueSerializer(type) instanceof BeanSerializerBase)) {
          return false;
        }
      }
      return true;
    } catch (JsonMappingException | IllegalArgumentException refusal) {
      return false; // The check of a value with that part names it.
    }
  }

  /** Tells whether a value can have maps, whose keys may be new in each value. */
  static boolean hasMaps(MapperConfig<?> config, Class<?> root) {
    return within(config, root).stream()
        .anyMatch(it -> it.isMapLikeType() || it.isTypeOrSubTypeOf(JsonNode.class));
  }
}
