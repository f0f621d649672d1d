package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a record by its components. Jackson would otherwise store the answer of {@code
 * isBlocked()} in place of the component {@code blocked}. A getter still counts if an annotation
 * asks for it, because it may give a component or the class its stored name.
 */
final class CborComponents extends DefaultAccessorNamingStrategy.Provider {

  private static final long serialVersionUID = 1L;

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
      @Override
      public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
        String field = super.findNameForRegularGetter(method, name);
        JsonTypeInfo info = type.getAnnotation(JsonTypeInfo.class);
        boolean namesClass = info != null && info.property().equals(field);
        return _fieldNames.contains(name) || namesClass || isAnnotated(method) ? field : null;
      }

      @Override
      public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
        return isAnnotated(method) ? super.findNameForIsGetter(method, name) : null;
      }
    };
  }

  private static boolean isAnnotated(AnnotatedMethod method) {
    return method.hasAnnotation(JsonProperty.class) // This also finds an inherited annotation.
        || Stream.of(method.getAnnotated().getAnnotations())
            .filter(each -> !(each instanceof JsonIgnore))
            .anyMatch(each -> each.annotationType().isAnnotationPresent(JacksonAnnotation.class));
  }
}
