package org.raftactors.internal.support.pekko;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;

/**
 * Jackson's module for Scala, which the library's pom excludes from Pekko's dependencies. Pekko's
 * Jackson serializers would go on without it, and could then store a case class without its values.
 */
public final class ScalaModule {

  public static final String CLASS = "com.fasterxml.jackson.module.scala.DefaultScalaModule";

  private ScalaModule() {}

  /** Gives a sentence if the module is missing, and the application binds a class that needs it. */
  static Optional<String> refusal(Config config, DynamicAccess classes) {
    String text =
        "pekko.actor.serialization-bindings binds %s to %s, which needs Jackson's module for Scala."
            + " Raft Actors does not bring that module, so add pekko-serialization-jackson to your"
            + " own dependencies. If no message or event holds a Scala type, you can instead set"
            + " pekko.serialization.jackson.jackson-modules to a list without %s.";
    return config.getObject("pekko.actor.serialization-bindings").unwrapped().entrySet().stream()
        .filter(binding -> isNamedBy(binding.getValue().toString(), config))
        .filter(binding -> !classes.classIsOnClasspath(CLASS))
        .min(Map.Entry.comparingByKey())
        .map(binding -> text.formatted(binding.getKey(), binding.getValue(), CLASS));
  }

  private static boolean isNamedBy(String serializer, Config config) {
    String type = String.valueOf(config.getObject("pekko.actor.serializers").get(serializer));
    return (type.contains("pekko.serialization.jackson.") || type.contains(".LazyJackson$"))
        && JacksonObjectMapperProvider.configForBinding(serializer, config)
            .getStringList("jackson-modules")
            .contains(CLASS);
  }
}
