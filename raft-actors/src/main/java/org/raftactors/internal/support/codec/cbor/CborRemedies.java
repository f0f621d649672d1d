package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/** Says what to change in a class where Jackson's own message does not, or misleads. */
public final class CborRemedies {

  private CborRemedies() {}

  /** Names the field at which Jackson has failed and the remedy, but quotes no data. */
  public static String advice(IOException failure, @Nullable CborLanguage chosen) {
    String place = "";
    if (failure instanceof JsonMappingException mapping) {
      for (JsonMappingException.Reference step : mapping.getPath()) {
        Object from = Objects.requireNonNullElse(step.getFrom(), Object.class);
        Class<?> owner = from instanceof Class<?> type ? type : from.getClass();
        // Any other name in the path could be the key of a map.
        for (CborFields.Field field : CborFields.BY_CLASS.get(owner).withHidden()) {
          if (CborFields.storedName(field.member()).equals(step.getFieldName())) {
            place =
                "in the field \"%s\" of %s, ".formatted(field.member().getName(), owner.getName());
            if (field.member().getRawType().getName().startsWith("org.apache.pekko.actor.")) {
              return place + "an actor cannot be stored: give replyTo to the RaftRequest instead";
            }
          }
        }
      }
    }
    return place
        + CodecException.adviceIn(failure)
            .or(() -> of(failure, chosen))
            .orElseGet(() -> general(failure));
  }

  /** Names the fields with a type of key that Jackson has refused, since it gives no path there. */
  public static String placesOfKey(Class<?> root, @Nullable Throwable failure) {
    if (!(failure instanceof InvalidDefinitionException invalid) || invalid.getType() == null) {
      return "";
    }
    return CborTypes.within(CborFields.CONFIG, root).stream()
        .flatMap(type -> CborFields.BY_CLASS.get(type.getRawClass()).all().stream())
        .filter(field -> hasKey(field.member().getType(), invalid.getType()))
        .map(field -> " in " + field.title())
        .collect(Collectors.joining());
  }

  private static boolean hasKey(JavaType type, JavaType key) {
    return key.equals(type.getKeyType())
        || type.getBindings().getTypeParameters().stream().anyMatch(it -> hasKey(it, key));
  }

  private static String general(IOException failure) {
    if (failure instanceof InvalidTypeIdException) {
      return "the stored name of a class is missing or unknown: use Codec.of with a sealed type, or"
          + " list each class in @JsonSubTypes. A renamed class needs its old name in"
          + " @JsonTypeName";
    } else if (failure instanceof UnrecognizedPropertyException unknown) {
      return "%s lacks a stored field: declare it, give a renamed field its old name with @JsonProperty, or name it in @JsonIgnoreProperties if it may be lost"
          .formatted(unknown.getReferringClass().getName());
    } else if (failure instanceof InvalidDefinitionException invalid && invalid.getType() != null) {
      return "Jackson cannot handle %s there: use records as values, and strings, numbers or enums as keys of maps"
          .formatted(invalid.getType().getRawClass().getName());
    }
    return failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
        ? CborDoubt.conversion("of another kind", mismatch.getTargetType())
        : "a value does not fit its declared type, or a constructor or getter has thrown";
  }

  /** Tells whether Jackson can read no value of a type at all. */
  static boolean isAboutTheType(JsonMappingException failure) {
    return failure instanceof InvalidDefinitionException
        || (failure instanceof MismatchedInputException mismatch && lacksCreator(mismatch));
  }

  /**
   * Finds the remedy for a failure.
   *
   * @param failure what Jackson has thrown
   * @param chosen the language of the codec, or null for Java
   * @return empty if Jackson's message is the best that is known
   */
  public static Optional<String> of(IOException failure, @Nullable CborLanguage chosen) {
    if (chosen == CborLanguage.KOTLIN && lacksParameter(failure)) {
      return Optional.of(
          "a field is missing or null: give it a default value, or fill it in with a migration");
    }
    if (failure instanceof MismatchedInputException mismatch && lacksCreator(mismatch)) {
      return Optional.of(
          "Jackson finds no constructor for the properties of %s: make it a record, or annotate its constructor with @JsonCreator, and give each parameter and its getter the same name with @JsonProperty"
              .formatted(mismatch.getTargetType().getName()));
    }
    // With a cause, the failure is a refusal by this library or an exception of the application.
    if (!(failure instanceof InvalidDefinitionException invalid)
        || invalid.getType() == null
        || invalid.getCause() != null) {
      return Optional.empty();
    }
    JavaType type = invalid.getType();
    String name = type.getRawClass().getName();
    Optional<String> codec =
        CborLanguage.of(type.getRawClass())
            .filter(language -> language != chosen)
            .map(language -> "use " + language.factory());
    if (name.matches("(tools\\.jackson|com\\.google\\.gson|jakarta\\.json)\\..*")) {
      return Optional.of(name + " belongs to another library for JSON: store its text in a String");
    } else if (type.isAbstract() && !name.startsWith("scala.") && !name.startsWith("java.")) {
      return Optional.of(
          "%s is abstract, so each value must name its class: seal it and use Codecs.of or Codec.of, or annotate it with @JsonTypeInfo(use = Id.NAME), and list its classes in @JsonSubTypes%s. If it is not your type, copy its data into a record"
              .formatted(name, codec.map(use -> ", and " + use).orElse("")));
    }
    return codec.map(use -> "this codec does not know the language of " + name + ": " + use);
  }

  /** Finds a Java class of the application whose only constructors take a single plain value. */
  private static boolean lacksCreator(MismatchedInputException failure) {
    Class<?> type = failure.getTargetType();
    return type != null
        && !type.getName().startsWith("java.")
        && CborLanguage.of(type).isEmpty()
        && String.valueOf(failure.getMessage()).contains("no delegate- or property-based Creator");
  }

  /** Kotlin's module has no exception of its own for a missing primitive. */
  private static boolean lacksParameter(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("Missing required creator property")
        || message.contains("due to missing (therefore NULL) value");
  }
}
