package org.raftactors.codec.cbor;

import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.module.scala.DefaultScalaModule;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The languages whose classes need a Jackson module. The application chooses the module by the
 * codec that it makes. A module is never used merely because it is on the class path, since two
 * nodes with different class paths would then read one command differently.
 */
public enum CborLanguage {
  SCALA("CborCodec.forScala") {
    @Override
    Module module() {
      return ScalaModule.create();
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

  KOTLIN("CborCodec.forKotlin") {
    @Override
    Module module() {
      try {
        return kotlinModule();
      } catch (ReflectiveOperationException | LinkageError e) {
        throw new IllegalStateException(
            "CborCodec.forKotlin needs com.fasterxml.jackson.module:jackson-module-kotlin on the"
                + " class path of Raft Actors, in the same version as jackson-databind: "
                + e,
            e);
      }
    }

    @Override
    boolean compiled(Class<?> type) {
      return hasAnnotation(type, "kotlin.Metadata");
    }
  };

  private final String factory;

  CborLanguage(String factory) {
    this.factory = factory;
  }

  /** Makes the language's Jackson module. */
  abstract Module module();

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

  /** Uses reflection, so that the library does not depend on Kotlin. */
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

  /** A class of its own, so that other codecs work without the module on the class path. */
  private static final class ScalaModule {
    static Module create() {
      return new DefaultScalaModule();
    }
  }
}
