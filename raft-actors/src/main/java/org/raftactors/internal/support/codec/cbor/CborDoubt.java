package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import java.util.Date;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.bounded.Replaying;

/**
 * Notes the stored items of one field that {@link CborItems} does not list for its declared type.
 * Reading goes on, and {@link CborExactReader} decides at the end, because annotations can make a
 * class write any item.
 */
final class CborDoubt {

  /** Names the field and its class, and is empty for a whole value. */
  private final String place;

  private final Class<?> declared;

  /** The advice for each kind of item, because a list can have a doubt about each element. */
  private final Map<String, String> advice = new ConcurrentHashMap<>();

  CborDoubt(@Nullable BeanProperty field, Class<?> declared) {
    this.place = placeOf(field);
    this.declared = declared;
  }

  private static String placeOf(@Nullable BeanProperty property) {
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
    return "the stored value is "
        + stored
        + ", which the type "
        + declared.getTypeName()
        + " would not keep: declare the old type again, and add a new field or row for the new"
        + " type, or convert it with a migration";
  }

  static String conversion(JsonToken stored, Class<?> declared) {
    String text = conversion(CborItems.kindOf(stored), declared);
    if (stored == JsonToken.VALUE_STRING && declared == Date.class) {
      return text + ". If it was a java.sql.Date, add @JsonFormat(lenient = TRUE)";
    }
    return CborItems.isOldFormOf(declared, stored)
        ? text + ". If CborCodec.of wrote this time, add @JsonFormat(lenient = TRUE)"
        : text;
  }

  void note(JsonToken stored, String item) {
    String kind = CborItems.kindOf(stored);
    CborDoubts.note(advice.computeIfAbsent(kind, it -> place + conversion(stored, declared)), item);
  }

  void note(String stored, String item) {
    CborDoubts.note(advice.computeIfAbsent(stored, it -> place + conversion(it, declared)), item);
  }

  /** Notes that a stored field or name is skipped, unless the reader must accept that. */
  static void noteSkipped(DeserializationContext context, String advice, String name) {
    if (context.getAttribute(CborExactReader.IS_EXACT) != null && !Replaying.isRestoring()) {
      CborDoubts.note(advice, name);
    }
  }
}
