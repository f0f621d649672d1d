package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import java.io.IOException;

/**
 * Decides about a stored field that its class lacks. An empty list or set is skipped, so that the
 * earlier build of an application reads the rows of a build that has added one. The reader does
 * this, because a writer that left it out would give a null to each class that has the field. The
 * class's own name is skipped too, which a build stores in which it belongs to a sealed type.
 */
final class CborUnknownFields extends DeserializationProblemHandler {

  static final String TYPE = "@type";

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser in,
      JsonDeserializer<?> reader,
      Object value,
      String field)
      throws IOException {
    if (field.equals(TYPE)) {
      return checkTypeName(context, reader.handledType(), in.getText());
    } else if (!context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)) {
      if (!in.hasToken(JsonToken.VALUE_NULL)) {
        checkForRenaming(context, value, field);
      }
      return false;
    }
    // A renamed collection would be read as null.
    return context.getAttribute(CborExactReader.IS_TRIAL) == null
        && CborMissingFields.of(value, context).stream()
            .noneMatch(it -> it.getType().isContainerType())
        && skipAndTellIfEmpty(in);
  }

  /**
   * Moves the parser to the end of a list. An empty map does not count, because it has the form of
   * a record without values, whose presence is data.
   */
  static boolean skipAndTellIfEmpty(JsonParser in) throws IOException {
    if (!in.hasToken(JsonToken.START_ARRAY)) {
      return false;
    }
    boolean isEmpty = true;
    for (JsonToken at = in.nextToken(); at != null && !at.isStructEnd(); at = in.nextToken()) {
      isEmpty = false;
      in.skipChildren();
    }
    return isEmpty;
  }

  /** Returns true for the class's own name. No reader may take another class for this one. */
  static boolean checkTypeName(DeserializationContext context, Class<?> type, String name) {
    boolean isOwn = type.getSimpleName().equals(name);
    if (!isOwn) {
      CborDoubt.noteSkipped(context, otherClass(type), name);
    }
    return isOwn;
  }

  static String otherClass(Class<?> type) {
    return ("the stored name is that of another class than %s: declare that class in a sealed type."
            + " A renamed class needs its old name in @JsonTypeName")
        .formatted(type.getName());
  }

  /** A result may have a new field, but not while it lacks a field, which may be the same one. */
  static void checkForRenaming(DeserializationContext context, Object value, String unknown) {
    for (var missing : CborMissingFields.of(value, context)) {
      String problem =
          ("the field \"%s\" of %s is missing beside an unknown field: if it was renamed, give it"
                  + " its old name with @JsonProperty. If it may be absent, make it an Optional")
              .formatted(missing.getName(), value.getClass().getName());
      CborDoubt.noteSkipped(context, problem, unknown);
    }
  }
}
