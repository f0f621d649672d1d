package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Await;

/**
 * An actor of any Pekko application, with the settings of {@code src-docs/persistence-plugin.md}.
 */
class PersistencePluginTest {

  @TempDir private Path directory = Path.of("");

  /** Adds one, and answers with the sum. */
  private record Add(ActorRef<Integer> replyTo) {}

  private static final class Sum extends EventSourcedBehavior<Add, Integer, Integer> {

    private Sum() {
      super(PersistenceId.ofUniqueId("sum"));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Add, Integer, Integer> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(Add.class, add -> Effect().persist(1).thenRun(sum -> add.replyTo().tell(sum)))
          .build();
    }

    @Override
    public EventHandler<Integer, Integer> eventHandler() {
      return (sum, event) -> sum + event;
    }
  }

  @Test
  void actor_keepsItsState_afterARestart() throws Exception {
    assertThat(addOnce()).isEqualTo(1);
    assertThat(addOnce()).isEqualTo(2);
  }

  private int addOnce() throws Exception {
    Config config =
        ConfigFactory.load(
            ConfigFactory.parseMap(
                    Map.of("raft-actors.persistence.rocksdb.store.directory", directory.toString()))
                .withFallback(ConfigFactory.parseResources("persistence-plugin.conf")));
    ActorSystem<Add> system = ActorSystem.create(new Sum(), "any", config);
    try {
      return AskPattern.ask(system, Add::new, Duration.ofSeconds(30), system.scheduler())
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
    } finally {
      system.terminate();
      Await.get(system.getWhenTerminated());
    }
  }
}
