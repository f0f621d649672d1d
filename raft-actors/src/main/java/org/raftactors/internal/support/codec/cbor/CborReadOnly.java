package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.bounded.Replaying;

/**
 * Lets one mapper read the fields that are {@code READ_ONLY}. That annotation keeps the callers of
 * a web service from setting them. Jackson has always written them, so no bytes change. A getter
 * without a field is derived from other fields, and is still skipped.
 */
final class CborReadOnly extends NopAnnotationIntrospector {

  private static final long serialVersionUID = 1L;

  private volatile @Nullable Class<?> owner;

  /** Such a field may be missing, because earlier releases lost it, or never asked for it. */
  static boolean marks(BeanProperty property) {
    return isReadOnly(property.getAnnotation(JsonProperty.class));
  }

  private static boolean isReadOnly(@Nullable JsonProperty annotation) {
    return annotation != null && annotation.access() == Access.READ_ONLY;
  }

  /** Returns a class with such a field that the mapper has met so far, or null. */
  @Nullable Class<?> owner() {
    return owner;
  }

  @Override
  public @Nullable Access findPropertyAccess(Annotated annotated) {
    if (!isReadOnly(annotated.getAnnotation(JsonProperty.class))
        || !(annotated instanceof AnnotatedMember member)
        || (member instanceof AnnotatedField field && !isStored(field.getAnnotated()))
        || (member instanceof AnnotatedMethod method && isDerived(method))) {
      return null;
    }
    owner = member.getDeclaringClass();
    Replaying.noteOtherValues();
    return Access.READ_WRITE;
  }

  private static boolean isDerived(AnnotatedMethod method) {
    if (method.getParameterCount() > 0) {
      return false;
    }
    String property = method.getName().replaceFirst("^(get|is)", "");
    for (Class<?> type = method.getDeclaringClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        boolean isNamed =
            field.getName().equals(method.getName()) || field.getName().equalsIgnoreCase(property);
        if (isNamed && isStored(field) && field.getType() == method.getRawReturnType()) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isStored(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.isAnnotationPresent(JsonIgnore.class);
  }
}
