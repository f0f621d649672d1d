package org.raftactors.internal.actor.machine;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes classes whose instances cannot hold state, by the declared types of their fields.
 * Static fields count, because a singleton of Kotlin or Scala keeps its state in them.
 */
final class StatelessClasses {

  private static final Set<Class<?>> HARMLESS =
      Set.of(
          String.class,
          Boolean.class,
          Integer.class,
          Long.class,
          Double.class,
          BigDecimal.class,
          Duration.class,
          Instant.class,
          org.slf4j.Logger.class,
          System.Logger.class);

  /** The classes whose fields have been examined, or are being examined. */
  private final Set<Class<?>> seen = new HashSet<>();

  private StatelessClasses() {}

  /** Returns true if all fields are final, and hold only constants, loggers and such classes. */
  static boolean contains(Class<?> type) {
    try {
      return new StatelessClasses().hasOnlyConstants(type);
    } catch (LinkageError e) {
      return false; // the type of a field is not on the class path
    }
  }

  private boolean hasOnlyConstants(@Nullable Class<?> type) {
    if (type == null || type == Enum.class || !seen.add(type)) {
      return true;
    }
    for (Field field : type.getDeclaredFields()) {
      boolean ofTheCompiler = field.isSynthetic() && Modifier.isStatic(field.getModifiers());
      if (!ofTheCompiler && !(Modifier.isFinal(field.getModifiers()) && isConstant(field))) {
        return false;
      }
    }
    return hasOnlyConstants(type.getSuperclass());
  }

  /** A field of a class that is not final may hold an instance of any subclass. */
  private boolean isConstant(Field field) {
    Class<?> type = field.getType();
    return type.isPrimitive()
        || HARMLESS.contains(type)
        || (!type.isArray() && Modifier.isFinal(type.getModifiers()) && hasOnlyConstants(type));
  }
}
