package org.raftactors.state.internal.store;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.Extension;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.FrozenMap;
import org.raftactors.state.DiskMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a {@link DiskMachine} that can keep state in a field. It also looks into the objects that
 * the fields hold, if their classes are in the package of the machine's class, or below it. It
 * leaves out transient fields, and codecs, loggers and Pekko's extensions, which are services of
 * the whole node.
 */
public final class FieldCheck {

  private static final Logger LOG = LoggerFactory.getLogger(DiskMachine.class);

  /** This module does not depend on the module of that class. */
  private static final String OUTBOX = "org.raftactors.cluster.work.Outbox";

  private static final String MUTABLE =
      "java\\.util\\.concurrent\\.atomic\\..*|java\\.lang\\.(StringBu.*|ThreadLocal)"
          + "|java\\.util\\.(BitSet|Random)|scala\\.collection\\.(mutable|concurrent)\\..*";
  private static final String CONSTANT_COLLECTION = ".*(Immutable|Unmodifiable|Empty|Singleton).*";

  private static final int DEEPEST = 4;
  private static final int MOST_ELEMENTS = 16;

  private final Object machine;
  private final Set<Field> seen = new HashSet<>();
  private final List<String> withState = new ArrayList<>();
  private boolean hasOutbox;

  private FieldCheck(Object machine) {
    this.machine = machine;
  }

  /** Throws an {@link IllegalArgumentException} that names each field which can hold state. */
  public static void refuseState(DiskMachine<?, ?, ?> machine) {
    FieldCheck check = new FieldCheck(machine);
    try {
      check.inspect(machine, 0);
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      LOG.debug("the fields of {} cannot be read", machine.getClass().getName(), e);
    }
    if (!check.withState.isEmpty()) {
      throw new IllegalArgumentException(
          ("the DiskMachine %s can keep state in %s. All partitions of a node would share that"
                  + " state, and a restart would lose it. %s")
              .formatted(
                  machine.getClass().getName(),
                  String.join(", ", check.withState),
                  check.hasOutbox
                      ? "Remove the Outbox and its relay, and send commands with Rows.send"
                      : "Keep state in rows, and make each field final and immutable, as with"
                          + " Map.copyOf. Declare a field as transient if no row or result depends"
                          + " on it, and declare an inner class as static"));
    }
  }

  private void inspect(Object object, int depth) throws IllegalAccessException {
    if (depth > DEEPEST) {
      return;
    }
    for (Class<?> type = object.getClass(); isOwn(type, depth); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        boolean ofCompiler =
            field.isSynthetic()
                ? !field.getName().matches("(val|this)\\$.*")
                : field.getName().startsWith("CGLIB$"); // Spring's proxies have such fields.
        if (!ofCompiler && field.trySetAccessible() && seen.add(field)) {
          inspect(field, field.get(object), depth);
        }
      }
    }
  }

  /** The jar tells nothing about a held object, because one jar may contain all libraries. */
  private boolean isOwn(Class<?> type, int depth) {
    String own = machine.getClass().getPackageName() + ".";
    return type != Object.class && (depth == 0 || (type.getPackageName() + ".").startsWith(own));
  }

  private void inspect(Field field, @Nullable Object value, int depth)
      throws IllegalAccessException {
    String name = field.getDeclaringClass().getName() + "." + field.getName();
    boolean isStatic = Modifier.isStatic(field.getModifiers());
    if ((value == null ? field.getType() : value.getClass()).getName().equals(OUTBOX)) {
      hasOutbox = true;
      withState.add(name);
    } else if (Modifier.isTransient(field.getModifiers())
        || value instanceof Codec
        || value instanceof Logger
        || value instanceof Extension) {
      return;
    } else if (!Modifier.isFinal(field.getModifiers())
        || (value != null && (value.getClass().isArray() ? !isStatic : isMutable(value)))) {
      withState.add(name);
    } else if ((value instanceof Map<?, ?> map ? map.values() : value)
        instanceof Collection<?> all) {
      for (Object each : all.stream().limit(MOST_ELEMENTS).toList()) {
        inspect(field, depth < DEEPEST ? each : null, depth + 1);
      }
    } else if (value != null) {
      inspect(value, depth + 1);
    }
  }

  private static boolean isMutable(Object value) {
    String type = value.getClass().getName();
    return (value instanceof Collection || value instanceof Map)
        ? !type.matches(CONSTANT_COLLECTION)
        : value instanceof FrozenMap || type.matches(MUTABLE);
  }
}
