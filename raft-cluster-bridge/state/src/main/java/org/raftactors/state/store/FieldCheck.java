package org.raftactors.state.store;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.FrozenMap;
import org.raftactors.state.DiskMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the fields in which a {@link DiskMachine} can keep state. It also looks into the objects
 * that these fields hold, if their classes come from the same jar or folder as the machine's class.
 * It leaves out codecs, loggers and Pekko's extensions, which are services of the whole node.
 */
@InternalApi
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
  private final List<String> outboxes = new ArrayList<>();

  private FieldCheck(Object machine) {
    this.machine = machine;
  }

  /** Logs each field that can hold state, and returns the names of the fields with an outbox. */
  public static List<String> warnOfState(DiskMachine<?, ?, ?> machine) {
    FieldCheck check = new FieldCheck(machine);
    try {
      check.inspect(machine, 0);
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      LOG.debug("the fields of {} cannot be read", machine.getClass().getName(), e);
    }
    return check.outboxes;
  }

  private void inspect(Object object, int depth) throws IllegalAccessException {
    if (depth > DEEPEST) {
      return;
    }
    for (Class<?> type = object.getClass(); isOwn(type); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        boolean ofCompiler = field.isSynthetic() && !field.getName().matches("(val|this)\\$.*");
        if (!ofCompiler && field.trySetAccessible() && seen.add(field)) {
          inspect(field, field.get(object), depth);
        }
      }
    }
  }

  private boolean isOwn(Class<?> type) {
    return type != Object.class
        && Objects.equals(
            type.getProtectionDomain().getCodeSource(),
            machine.getClass().getProtectionDomain().getCodeSource());
  }

  private void inspect(Field field, @Nullable Object value, int depth)
      throws IllegalAccessException {
    String name = field.getDeclaringClass().getName() + "." + field.getName();
    boolean isStatic = Modifier.isStatic(field.getModifiers());
    if ((value == null ? field.getType() : value.getClass()).getName().equals(OUTBOX)) {
      outboxes.add(name);
      LOG.error(
          "the DiskMachine has an Outbox in the field {}. No snapshot includes that outbox, so its"
              + " messages are lost at a restart while the rows stay. Remove the outbox and its"
              + " relay, and send commands with Rows.send",
          name);
    } else if (value instanceof Codec || value instanceof Logger || value instanceof Extension) {
      return;
    } else if (!Modifier.isFinal(field.getModifiers())
        || (value != null && (value.getClass().isArray() ? !isStatic : isMutable(value)))) {
      LOG.warn(
          "the DiskMachine can keep state in the field {}. All partitions of a node share that"
              + " field, and a restart loses it, so replicas differ if commands depend on it. Keep"
              + " state in rows, and make every other field final and immutable",
          name);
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
