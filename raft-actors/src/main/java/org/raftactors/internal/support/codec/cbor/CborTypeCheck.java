package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.raftactors.codec.CodecException;

/**
 * Decides by a type alone what the default codec does with its values. Every value of a
 * <em>plain</em> class comes back, so none needs a check. A map with a bare record as its key never
 * comes back. Both rules hold only where no annotation of Jackson and no code of the application
 * has a say, and a plain class must also have {@linkplain CborTypes#hasOnlyOrdinaryRecords only
 * ordinary records}. All other types are checked value by value.
 *
 * <p>A <em>copyable</em> class may also have sets, maps, more kinds of time, and records with their
 * own constructor or accessors. {@link PlainCopy} can tell what comes back of each of its values.
 */
public final class CborTypeCheck {

  private static final Set<Class<?>> SCALARS =
      Set.of(
          Boolean.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          String.class,
          BigDecimal.class,
          UUID.class,
          Instant.class,
          LocalDate.class);

  private static final Set<Class<?>> TIMES =
      Set.of(LocalDateTime.class, LocalTime.class, OffsetDateTime.class, Duration.class);

  private static final Set<Type> KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);

  /** False for a class that is still being examined, so that no recursive type is plain. */
  private final Map<Class<?>, Boolean> known = new HashMap<>();

  /** True if copyable classes count as plain. */
  private final boolean copies;

  private CborTypeCheck(boolean copies) {
    this.copies = copies;
  }

  /** Returns the plain classes among a class itself, or among the classes of a sealed type. */
  static Set<Class<?>> plainClassesOf(Class<?> root) {
    Set<Class<?>> plain = new HashSet<>();
    new CborTypeCheck(false).collect(CborScalarGuard.boxed(root), plain);
    return plain;
  }

  /** The same for copyable classes. */
  static Set<Class<?>> copyableClassesOf(Class<?> root) {
    Set<Class<?>> copyable = new HashSet<>();
    new CborTypeCheck(true).collect(CborScalarGuard.boxed(root), copyable);
    return copyable;
  }

  private void collect(Class<?> type, Set<Class<?>> plain) {
    if (isBareSealed(type)) {
      Stream.of(type.getPermittedSubclasses()).forEach(each -> collect(each, plain));
    } else if (isPlain(type)) {
      plain.add(type);
    }
  }

  private boolean isPlain(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Type content = arguments[arguments.length - 1];
      boolean holdsOptions =
          content instanceof ParameterizedType inner && inner.getRawType() == Optional.class;
      return isContainer(generic.getRawType(), arguments[0]) && !holdsOptions && isPlain(content);
    } else if (!(type instanceof Class<?>)) {
      return false;
    }
    Class<?> raw = CborScalarGuard.boxed((Class<?>) type);
    if (known.putIfAbsent(raw, false) == null) {
      known.put(raw, SCALARS.contains(raw) || (copies && TIMES.contains(raw)) || isPlainClass(raw));
    }
    return known.getOrDefault(raw, false);
  }

  private boolean isContainer(Type raw, Type first) {
    boolean isKey = KEYS.contains(first) || (first instanceof Class<?> it && it.isEnum());
    return raw == List.class
        || raw == Optional.class
        || (copies && (raw == Set.class || (raw == Map.class && isKey)) && isPlain(first));
  }

  private boolean isPlainClass(Class<?> type) {
    if (isBareSealed(type)) {
      return Stream.of(type.getPermittedSubclasses()).allMatch(this::isPlain);
    } else if (type.isEnum()) {
      return Modifier.isFinal(type.getModifiers())
          && type.getInterfaces().length == 0
          && isBare(type);
    }
    return isBareRecord(type)
        && Stream.of(type.getRecordComponents()).allMatch(it -> isPlain(it.getGenericType()))
        && (copies || PlainRecords.hasOnlyGeneratedCode(type));
  }

  private static boolean isBareSealed(Class<?> type) {
    return type.isInterface() && type.isSealed() && !ClassUtil.isJDKClass(type) && isBare(type);
  }

  private static boolean isBareRecord(Class<?> type) {
    return type.isRecord() && type.getDeclaredConstructors().length == 1 && isBare(type);
  }

  /** Tells whether a class and its supertypes have no annotation of Jackson but a stored name. */
  private static boolean isBare(Class<?> type) {
    List<Executable> calls =
        Stream.concat(
                Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
            .toList();
    return Stream.<Stream<? extends AnnotatedElement>>of(
                Stream.of(type),
                Stream.of(type.getDeclaredFields()),
                calls.stream(),
                calls.stream().flatMap(call -> Stream.of(call.getParameters())))
            .flatMap(elements -> elements)
            .flatMap(element -> Stream.of(element.getDeclaredAnnotations()))
            .noneMatch(CborTypeCheck::isOfJackson)
        && Stream.of(type.getInterfaces()).allMatch(CborTypeCheck::isBare);
  }

  private static boolean isOfJackson(Annotation annotation) {
    Class<?> type = annotation.annotationType();
    return !(annotation instanceof JsonTypeName)
        && (type.isAnnotationPresent(JacksonAnnotation.class)
            || Stream.of(type.getAnnotations())
                .anyMatch(it -> it.annotationType().getName().startsWith("com.fasterxml."))
            || type.getName().startsWith("java.beans."));
  }

  /** Refuses a type with a map that comes back only if it is empty. */
  public static void refuseLostMaps(Class<?> root) {
    refuseLostMaps(root, "", new HashSet<>());
  }

  private static void refuseLostMaps(Type type, String place, Set<Class<?>> seen) {
    if (type instanceof ParameterizedType generic
        && generic.getRawType() instanceof Class<?> raw
        && ClassUtil.isJDKClass(raw)) {
      Type[] arguments = generic.getActualTypeArguments();
      if (Map.class.isAssignableFrom(raw) && arguments[0] instanceof Class<?> key && isLost(key)) {
        throw new CodecException(
            "%s has a map whose keys would not come back, because a %s is stored as its toString(). Use strings, numbers or enums as keys of maps, or annotate the only component of the key with @JsonValue"
                .formatted(place, key.getName()));
      }
      Stream.of(arguments).forEach(each -> refuseLostMaps(each, place, seen));
    } else if (type instanceof Class<?> raw && isBareSealed(raw) && seen.add(raw)) {
      Stream.of(raw.getPermittedSubclasses()).forEach(each -> refuseLostMaps(each, place, seen));
    } else if (type instanceof Class<?> raw && isBareRecord(raw) && seen.add(raw)) {
      for (RecordComponent component : raw.getRecordComponents()) {
        String field = "the field \"%s\" of %s".formatted(component.getName(), raw.getName());
        refuseLostMaps(component.getGenericType(), field, seen);
      }
    }
  }

  /** The compiler's toString() is final. A record that parses it has a factory, or own code. */
  private static boolean isLost(Class<?> key) {
    List<Method> methods = List.of(key.getDeclaredMethods());
    return isBareRecord(key)
        && methods.stream().noneMatch(it -> it.getName().matches("valueOf|fromString"))
        && methods.stream()
            .filter(it -> it.getName().equals("toString"))
            .allMatch(it -> Modifier.isFinal(it.getModifiers()) && !it.isSynthetic())
        && PlainRecords.hasOnlyGeneratedCode(key);
  }
}
