package org.raftactors.cluster.nodesim.process;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.SystemMaterializer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.OwnStreams;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/** Starts actor systems that have no threads, but run in a simulated process. */
public final class SimulatedSystems {

  /** The parts of the simulation for the objects that Pekko creates from class names. */
  record Starting(SimulatedProcess process, @Nullable Remoting remoting) {}

  private static final ThreadLocal<@Nullable Starting> STARTING = new ThreadLocal<>();

  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          pekko {
            actor.provider = "%s"
            scheduler.implementation = "%s"
            # The filter must not depend on the level of the log, which a replay may change.
            use-slf4j = off
            loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            logging-filter = "org.apache.pekko.event.DefaultLoggingFilter"
            loglevel = WARNING
            stdout-loglevel = OFF
            jvm-shutdown-hooks = off
            jvm-exit-on-fatal-error = off
            coordinated-shutdown.run-by-jvm-shutdown-hook = off
          }
          """
              .formatted(SimulatedProvider.class.getName(), ProcessScheduler.class.getName()));

  /**
   * Spares each start Pekko's comparison of versions, which reads every jar on the class path. It
   * is also the thread's loader during a run, since each change of the loader makes the
   * configuration library parse all defaults again.
   */
  static final ClassLoader WITHOUT_MANIFESTS =
      new ClassLoader(SimulatedSystems.class.getClassLoader()) {
        private final Map<String, Optional<URL>> found = new ConcurrentHashMap<>();

        /** The serializers of each start look for the files of their classes. */
        @Override
        public @Nullable URL getResource(String name) {
          return found
              .computeIfAbsent(name, any -> Optional.ofNullable(super.getResource(name)))
              .orElse(null);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
          return name.endsWith("MANIFEST.MF")
              ? Collections.emptyEnumeration()
              : super.getResources(name);
        }
      };

  private SimulatedSystems() {}

  /** Replaces the threads, timers, remoting and exits in a complete and resolved configuration. */
  public static Config adapt(Config config) {
    return SETTINGS.withFallback(adapt("", config.root()));
  }

  private static ConfigObject adapt(String name, ConfigObject section) {
    ConfigObject adapted = section;
    for (Map.Entry<String, ConfigValue> each : section.entrySet()) {
      if (each.getValue() instanceof ConfigObject inner) {
        adapted = adapted.withValue(each.getKey(), adapt(each.getKey(), inner));
      } else if (each.getKey().equals("exit-jvm")) {
        adapted = adapted.withValue(each.getKey(), ConfigValueFactory.fromAnyRef(false));
      }
    }
    if (!section.containsKey("executor")) {
      return adapted;
    }
    Map<String, Object> threads =
        Map.of(
            "type",
            "Dispatcher",
            "executor",
            ProcessScheduler.Threads.class.getName(),
            "may-block",
            name.contains("blocking"),
            "throughput",
            1,
            "shutdown-timeout",
            "100d");
    return ConfigValueFactory.fromMap(threads).withFallback(adapted);
  }

  /**
   * Starts an actor system, which takes no virtual time.
   *
   * @param config as {@link #adapt} returns it
   * @param remoting null for a system that has only local actors
   */
  public static ActorSystem<Void> start(
      SimulatedProcess process, String name, Config config, @Nullable Remoting remoting) {
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(
                Optional.of(WITHOUT_MANIFESTS), Optional.of(config), Optional.empty()),
            SharedMappers.setupFor(config));
    for (Setup each : process.setups()) {
      setup = setup.withSetup(each);
    }
    ActorSystemSetup complete = setup;
    BlockContext waits =
        new BlockContext() {
          @Override
          public <T> T blockOn(Function0<T> wait, CanAwait permission) {
            process.runStartingTasks();
            return wait.apply();
          }
        };
    STARTING.set(new Starting(process, remoting));
    try {
      return process.start(
          () -> BlockContext.withBlockContext(waits, () -> create(name, complete)));
    } finally {
      STARTING.remove();
    }
  }

  private static ActorSystem<Void> create(String name, ActorSystemSetup setup) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), name, setup);
    var unused = SystemMaterializer.get(system).materializer(); // Its first use waits for an actor.
    var unusedOwn = OwnStreams.of(system);
    return system;
  }

  static Starting starting() {
    return Objects.requireNonNull(STARTING.get(), "no simulated process is starting a system");
  }
}
