package org.raftactors.internal.support.codec.cbor;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The default values of the constructor parameters of a Scala class. The compiler puts a method for
 * each default into the companion object, and numbers these methods from 1.
 */
final class ScalaDefaults {

  static final ScalaDefaults NONE = new ScalaDefaults(Map.of());

  private static final String PREFIX = "$lessinit$greater$default$";

  private final Map<String, Method> methods;

  private ScalaDefaults(Map<String, Method> methods) {
    this.methods = methods;
  }

  static ScalaDefaults of(Class<?> type) {
    Class<?> companion;
    try {
      companion = Class.forName(type.getName() + "$", false, type.getClassLoader());
    } catch (ClassNotFoundException e) {
      return NONE;
    }
    Map<String, Method> methods = new HashMap<>();
    for (Method method : companion.getMethods()) {
      if (method.getName().startsWith(PREFIX) && method.getParameterCount() == 0) {
        methods.put(method.getName(), method);
      }
    }
    return new ScalaDefaults(methods);
  }

  /** Tells whether the parameter with this index, counted from 0, has a default value. */
  boolean has(int index) {
    return !methods.isEmpty() && methods.containsKey(nameOf(index));
  }

  /** Evaluates the default value anew, since it may be mutable. */
  @Nullable Object get(int index) throws ReflectiveOperationException {
    Method method = Objects.requireNonNull(methods.get(nameOf(index)));
    return method.invoke(method.getDeclaringClass().getField("MODULE$").get(null));
  }

  private static String nameOf(int index) {
    return PREFIX + (index + 1);
  }
}
