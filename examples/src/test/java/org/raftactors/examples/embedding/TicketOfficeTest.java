package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The ticket office, with its configuration, on a port and in a directory of its own. */
@Tag("release")
@Tag("nodes")
class TicketOfficeTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void numbers_continue_afterARestart() throws Exception {
    Config config = configuration();
    TicketOffice office = new TicketOffice(config);
    assertThat(get(office.take("meat"))).isEqualTo("your number is 1");
    assertThat(get(office.take("meat"))).isEqualTo("your number is 2");
    assertThat(get(office.take("cheese"))).isEqualTo("your number is 1");
    get(office.stop());

    TicketOffice again = new TicketOffice(config);
    assertThat(get(again.last("meat")))
        .isInstanceOfSatisfying(
            ReadResult.Answered.class, answer -> assertThat(answer.result()).isEqualTo(2L));
    assertThat(get(again.take("meat"))).isEqualTo("your number is 3");
    assertThat(get(again.lastShown("meat")))
        .isInstanceOfSatisfying(
            ReadResult.Answered.class, answer -> assertThat(answer.result()).isEqualTo(3L));

    ActorSystem<Void> auditor =
        ActorSystem.create(Behaviors.empty(), "auditor", ConfigFactory.defaultReference());
    try {
      Source<String, NotUsed> desks =
          Source.range(1, 4)
              .flatMapMerge(4, partition -> again.audit(new PartitionId(partition)))
              .map(Tickets.Take::desk);
      assertThat(get(desks.take(4).runWith(Sink.seq(), auditor)))
          .containsExactlyInAnyOrder("meat", "meat", "cheese", "meat");
    } finally {
      auditor.terminate();
    }
    get(again.stop());
  }

  private Config configuration() {
    int port = FreePorts.one();
    return ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical.port = %d
            raft-actors.node.initial-nodes = ["n1@127.0.0.1:%d"]
            raft-actors.persistence.rocksdb.store.directory = "%s"
            """
                .formatted(port, port, directory))
        .withFallback(ConfigFactory.parseResources("tickets.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}
