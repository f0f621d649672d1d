package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.Module;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.support.pekko.ScalaModule;

/**
 * The languages whose classes need a Jackson module. The application chooses the module by the
 * codec that it makes. A module is never used merely because it is on the class path, since two
 * nodes with different class paths would then read one command differently.
 */
public enum CborLanguage {
  SCALA("CborCodec.forScala", "jackson-module-scala_2.13 or jackson-module-scala_3") {
    @Override
    Module load() throws ReflectiveOperationException {
      return Class.forName(ScalaModule.CLASS)
          .asSubclass(Module.class)
          .getConstructor()
          .newInstance();
    }

    @Override
    boolean compiled(Class<?> type) {
      // Only a top-level class has the signature.
      Class<?> outer = type.getEnclosingClass();
      return scala.Product.class.isAssignableFrom(type)
          || type.getName().startsWith("scala.")
          || hasAnnotation(type, "scala.reflect.ScalaSignature")
          || hasAnnotation(type, "scala.reflect.ScalaLongSignature")
          || (outer != null && compiled(outer));
    }
  },

  KOTLIN("CborCodec.forKotlin", "jackson-module-kotlin") {
    @Override
    Module load() throws ReflectiveOperationException {
      return kotlinModule();
    }

    @Override
    boolean compiled(Class<?> type) {
      return hasAnnotation(type, "kotlin.Metadata");
    }
  };

  private final String factory;
  private final String artifact;

  CborLanguage(String factory, String artifact) {
    this.factory = factory;
    this.artifact = artifact;
  }

  /** Makes the language's Jackson module. */
  Module module() {
    try {
      return load();
    } catch (ReflectiveOperationException | LinkageError e) {
      String text =
          "%s needs com.fasterxml.jackson.module:%s on the class path of Raft Actors, in the same"
              + " version as jackson-databind: %s";
      throw new IllegalStateException(text.formatted(factory, artifact, e), e);
    }
  }

  /** Uses reflection, because only the applications in that language have the module. */
  abstract Module load() throws ReflectiveOperationException;

  /** Tells whether the language's compiler has made the class. */
  abstract boolean compiled(Class<?> type);

  /** Names the method that makes a codec for the language. */
  String factory() {
    return factory;
  }

  /** Finds the language of a class; empty for Java. Only for messages, never for the format. */
  static Optional<CborLanguage> of(Class<?> type) {
    return Arrays.stream(values()).filter(language -> language.compiled(type)).findFirst();
  }

  private static boolean hasAnnotation(Class<?> type, String name) {
    return Arrays.stream(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals(name));
  }

  private static Module kotlinModule() throws ReflectiveOperationException {
    Class<?> features = Class.forName("com.fasterxml.jackson.module.kotlin.KotlinFeature");
    Class<?> builders = Class.forName("com.fasterxml.jackson.module.kotlin.KotlinModule$Builder");
    Object builder = builders.getConstructor().newInstance();
    Method configure = builders.getMethod("configure", features, boolean.class);
    // Every feature is set, because their defaults change between versions of the module.
    for (Object feature : features.getEnumConstants()) {
      configure.invoke(builder, feature, false);
    }
    for (String name : List.of("SingletonSupport", "KotlinPropertyNameAsImplicitName")) {
      configure.invoke(builder, features.getField(name).get(null), true);
    }
    return (Module) builders.getMethod("build").invoke(builder);
  }
}
