package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/**
 * Lets Jackson treat a sealed type as if it had {@code @JsonTypeInfo} and a complete list in
 * {@code @JsonSubTypes}. The application's own annotations win. As with those annotations, a class
 * of a sealed type writes its name even where it is the declared type.
 */
public final class CborSealedTypes extends CborTypeNames.Annotations {

  private static final long serialVersionUID = 1L;

  /** A value that was stored before its class joined the sealed type has no name. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, requireTypeIdForSubtypes = OptBoolean.FALSE)
  private interface Implied {}

  CborSealedTypes() {}

  @Override
  public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
      MapperConfig<?> config, Annotated annotated) {
    JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
    if (declared != null
        || !(annotated instanceof AnnotatedClass)
        || ClassUtil.isEnumType(annotated.getRawType())) {
      return declared;
    }
    return ClassUtil.findRawSuperTypes(annotated.getRawType(), null, true).stream()
            .anyMatch(type -> isSealed(type) && !hasOwnReader(type))
        ? JsonTypeInfo.Value.from(Implied.class.getAnnotation(JsonTypeInfo.class))
        : null;
  }

  /** Which types of the JDK are sealed depends on its version, so the format must ignore that. */
  private static boolean isSealed(Class<?> type) {
    return type.isSealed() && !type.isEnum() && !ClassUtil.isJDKClass(type);
  }

  private static boolean hasOwnReader(Class<?> type) {
    return type.isAnnotationPresent(JsonDeserialize.class)
        || Stream.of(type.getDeclaredMethods())
            .anyMatch(method -> method.isAnnotationPresent(JsonCreator.class));
  }

  @Override
  public List<NamedType> findSubtypes(Annotated annotated) {
    List<NamedType> types =
        new ArrayList<>(Objects.requireNonNullElse(super.findSubtypes(annotated), List.of()));
    if (annotated instanceof AnnotatedClass && isSealed(annotated.getRawType())) {
      for (Class<?> permitted : annotated.getRawType().getPermittedSubclasses()) {
        types.add(new NamedType(permitted)); // Jackson prefers an entry that has a name.
      }
    }
    return types;
  }

  /** Refuses two classes with one stored name, in a type or in any type that it contains. */
  public static void checkNames(SerializationConfig config, Class<?> type) {
    for (JavaType each : CborTypes.within(config, type)) {
      TypeSerializer writer =
          ClassUtil.isJDKClass(each.getRawClass())
              ? null
              : BeanSerializerFactory.instance.createTypeSerializer(config, each);
      if (writer != null && writer.getTypeIdResolver() != null) {
        refuseDuplicates(writer.getTypeIdResolver(), CborTypes.subtypesOf(config, each));
      }
    }
  }

  private static void refuseDuplicates(TypeIdResolver names, List<JavaType> types) {
    Map<String, Class<?>> byName = new HashMap<>();
    for (JavaType type : types) {
      if (type.isConcrete() && names.getMechanism() != JsonTypeInfo.Id.CUSTOM) {
        String name = names.idFromValueAndType(null, type.getRawClass());
        Class<?> other = byName.put(name, type.getRawClass());
        if (other != null && !type.hasRawClass(other)) {
          throw new CodecException(
              ("%s and %s have the same stored name \"%s\": give the newer class another name,"
                      + " with @JsonTypeName or in @JsonSubTypes")
                  .formatted(other.getName(), type.getRawClass().getName(), name));
        }
      }
    }
  }
}
