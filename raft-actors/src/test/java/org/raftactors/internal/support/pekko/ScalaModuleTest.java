package org.raftactors.internal.support.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Test;

/** An application that lacks Jackson's module for Scala, as it does if it adds only the library. */
class ScalaModuleTest {

  private static final String BINDING =
      "pekko.actor.serialization-bindings { \"java.net.URI\" = jackson-cbor }\n";

  private static final ClassLoader WITHOUT_MODULE =
      new ClassLoader(ScalaModuleTest.class.getClassLoader()) {
        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
          if (name.startsWith("com.fasterxml.jackson.module.scala.")) {
            throw new ClassNotFoundException(name);
          }
          return super.loadClass(name, resolve);
        }
      };

  @Test
  void classBoundToPekkosJackson_isRefusedWithBothRemedies() {
    assertThatThrownBy(() -> start(BINDING, WITHOUT_MODULE))
        .hasMessageContainingAll(
            "java.net.URI to jackson-cbor", "add pekko-serialization-jackson", "jackson-modules");
  }

  @Test
  void system_starts_ifNoBindingNeedsTheMissingModule() {
    start("", WITHOUT_MODULE);
    start(BINDING + "pekko.serialization.jackson.jackson-modules = []", WITHOUT_MODULE);
    start(BINDING, getClass().getClassLoader());
  }

  private static void start(String settings, ClassLoader classes) {
    var config = ConfigFactory.load(ConfigFactory.parseString(settings));
    ActorSystem system = ActorSystem.create("application", config, classes);
    try {
      assertThat(SerializationExtension.get(system).serializerByIdentity().contains(33)).isTrue();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
