package org.raftactors.examples.shop.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.slf4j.LoggerFactory;

/** One process of the benchmark. All three processes run entities, and the first one measures. */
public final class Bench {

  private Bench() {}

  /** Runs the process. {@code examples/bin/shop bench} gives the settings of bench.conf. */
  public static void main(String[] arguments) {
    int status = 1;
    try {
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config());
      ClusterSharding.get(system).init(Entity.of(Recorder.TYPE, Recorder::create));
      if (system.settings().config().getString("shop.bench.process").equals("n1")) {
        new Measurements(system).run();
        status = 0;
      } else {
        system.getWhenTerminated().toCompletableFuture().join();
      }
    } catch (RuntimeException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      LoggerFactory.getLogger(Bench.class).error("The benchmark has failed: {}", cause, e);
    } finally {
      // The data is thrown away, so an orderly stop would only cost time.
      Runtime.getRuntime().halt(status);
    }
  }

  private static Config config() {
    String other = System.getProperty("shop.bench.journal", "");
    Config journal =
        other.isEmpty()
            ? ConfigFactory.defaultApplication()
            : ConfigFactory.parseFile(
                new File(other), ConfigParseOptions.defaults().setAllowMissing(false));
    return ConfigFactory.load(journal.withFallback(ConfigFactory.parseResources("bench.conf")));
  }
}
