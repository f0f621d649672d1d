package org.raftactors;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Says what to change in a class where Jackson's own message does not, or misleads. */
final class CborRemedies {

  private CborRemedies() {}

  /**
   * Finds the remedy for a failure.
   *
   * @param failure what Jackson has thrown
   * @param chosen the language of the codec, or null for Java
   * @return empty if Jackson's message is the best that is known
   */
  static Optional<String> of(IOException failure, @Nullable CborLanguage chosen) {
    if (chosen == CborLanguage.KOTLIN && lacksParameter(failure)) {
      return Optional.of(
          "a field is missing or null: give it a default value, or fill it in with a migration");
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
    if (type.isAbstract() && !name.startsWith("scala.") && !name.startsWith("java.")) {
      return Optional.of(
          "%s is abstract, so each value must name its class: annotate it with @JsonTypeInfo(use = Id.NAME), and list its classes in @JsonSubTypes%s"
              .formatted(name, codec.map(use -> ", and " + use).orElse("")));
    }
    return codec.map(use -> "this codec does not know the language of " + name + ": " + use);
  }

  /** Kotlin's module has no exception of its own for a missing primitive. */
  private static boolean lacksParameter(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("Missing required creator property")
        || message.contains("due to missing (therefore NULL) value");
  }
}
