package org.raftactors.journal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.Postgres;

/** What the manual tells operators to do with the offsets of a projection in PostgreSQL. */
@Tag("release")
@Tag("nodes")
class StoredOffsetsTest {

  private static final String DATABASE = "postgres";

  private final List<String> written = new ArrayList<>();

  @Test
  void projection_handlesEachEventOnce_withTheOffsetsThatTheManualCopies() throws IOException {
    String page = Files.readString(Path.of("../../src-docs/journal-queries.md"));
    String copy = page.replaceFirst("(?s).*?```sql(.*?)```.*", "$1");
    try (Postgres postgres = Postgres.start();
        JournalNodes nodes = JournalNodes.alone(1, Projector.SETTINGS)) {
      postgres.sql(DATABASE, Projector.TABLE);
      write(nodes.system(1), "first");
      project(nodes, postgres, 4);

      write(nodes.system(1), "while the projection is stopped");
      postgres.sql(DATABASE, copy);
      project(nodes, postgres, 8);

      assertThat(projected(postgres)).containsExactlyInAnyOrderElementsOf(written);
    }
  }

  @Test
  void failingHandler_isReportedAsADelay_withItsEntity() throws IOException {
    try (Postgres postgres = Postgres.start();
        JournalNodes nodes = JournalNodes.alone(1, Projector.SETTINGS);
        Projector projector = new Projector(nodes.system(1), postgres.url(DATABASE))) {
      ActorSystem<?> system = nodes.system(1);
      postgres.sql(DATABASE, Projector.TABLE.replace("item TEXT", "item VARCHAR(3)"));
      await(new Entity(system, "Cart|ann").persist("fig"));
      await(new Entity(system, "Cart|bob").persist("too long"));
      ClientCounters requests = ClientCounters.get(system);
      long writes = requests.committedWrites();
      projector.createOffsetTables();
      projector.bySlices("NAME", 0, 1023);

      Awaitility.await()
          .atMost(JournalNodes.PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(ProjectionDelays.get(system).all())
                      .filteredOn(report -> report.millis() > 0)
                      .singleElement()
                      .asString()
                      .contains(
                          "consumer of Cart 0-1023", "PSQLException", "number 1 of 'Cart|bob'"));
      assertThat(requests.committedWrites()).as("without the query's own writes").isEqualTo(writes);
    }
  }

  private void write(ActorSystem<?> system, String item) {
    for (int i = 1; i <= 40; i++) {
      String id = "Cart|" + i * 7919;
      await(new Entity(system, id).persist(item));
      written.add(id + item);
    }
  }

  /** Runs the instances in a process of their own, until they have caught up. */
  private void project(JournalNodes nodes, Postgres postgres, int instances) {
    ActorSystem<?> client = nodes.client("");
    try (Projector projector = new Projector(client, postgres.url(DATABASE))) {
      projector.createOffsetTables();
      int slices = 1024 / instances;
      IntStream.range(0, instances)
          .forEach(i -> projector.bySlices("NAME", i * slices, (i + 1) * slices - 1));
      Awaitility.await()
          .atMost(JournalNodes.PATIENCE)
          .until(() -> projected(postgres).containsAll(written));
      client.terminate();
      await(client.getWhenTerminated());
    }
  }

  private static List<String> projected(Postgres postgres) {
    return postgres.sql(DATABASE, "SELECT id || item FROM projected");
  }
}
