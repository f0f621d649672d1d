package org.raftactors.codec.cbor;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored item that {@link CborItems} does not list for its declared type. Reading goes on, and
 * {@link CborExactReader} decides at the end, because annotations can make a class write any item.
 *
 * @param place names the field and its class, and is empty for a whole value
 * @param problem says what is stored and what to do, without any data
 * @param item the stored data, which no message may show
 */
record CborDoubt(String place, String problem, Object item) {

  /** Holds only classes of the JDK between two calls, so that it keeps no class loader alive. */
  private static final ThreadLocal<ArrayList<CborDoubt>> NOTED =
      ThreadLocal.withInitial(ArrayList::new);

  static String placeOf(@Nullable BeanProperty property) {
    if (property == null || property.getMember() == null) {
      return "";
    }
    String owner = property.getMember().getDeclaringClass().getName();
    // The parameter of a class that is stored as a single value has a made-up name.
    return property.getName().isEmpty() || property.getName().startsWith("#")
        ? "in %s, ".formatted(owner)
        : "in the field \"%s\" of %s, ".formatted(property.getName(), owner);
  }

  static String conversion(String stored, Class<?> declared) {
    return "the stored value is %s, which the type %s would not keep: declare the old type again, and add a new field or row for the new type, or convert it with a migration"
        .formatted(stored, declared.getTypeName());
  }

  static String conversion(JsonToken stored, Class<?> declared) {
    String text = conversion(CborItems.kindOf(stored), declared);
    return CborItems.isOldFormOf(declared, stored)
        ? text + ". If CborCodec.of wrote this time, add @JsonFormat(lenient = TRUE)"
        : text;
  }

  void note() {
    NOTED.get().add(this);
  }

  String advice() {
    return place + problem;
  }

  /** Returns the doubts of this thread. A codec that another codec calls adds to their end. */
  static List<CborDoubt> noted() {
    return NOTED.get();
  }

  /** Forgets the doubts after the first so many. */
  static void forgetAfter(int count) {
    ArrayList<CborDoubt> noted = NOTED.get();
    noted.subList(count, noted.size()).clear();
    noted.trimToSize();
  }
}
