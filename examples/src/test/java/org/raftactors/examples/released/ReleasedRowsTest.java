package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.cluster.Restore;
import org.raftactors.examples.embedding.Tickets;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** The rows and request ids of a release's state on disk remain. */
@Tag("long")
class ReleasedRowsTest {

  @TempDir private Path directory = Path.of("");

  /** A machine as users of release 0.3.0 have written it. It is never changed. */
  private static final class Desks implements DiskMachine<Tickets.Take, Tickets.Last, Long> {
    private static final Codec<Long> NUMBER = CborCodec.of(Long.class);

    @Override
    public Long apply(ApplyContext context, Tickets.Take take, DiskState state) {
      Rows rows = state.of(take.desk());
      long number = rows.get("last", NUMBER).orElse(0L) + 1;
      rows.put("last", NUMBER, number);
      return number;
    }

    @Override
    public Long query(Tickets.Last last, DiskState state) {
      return state.of(last.desk()).get("last", NUMBER).orElse(0L);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.3.0, false",
    "0.3.0, true",
    "0.4.0, false",
    "0.4.0, true",
    "0.5.0, false",
    "0.5.0, true",
    "0.6.0, false",
    "0.6.0, true",
    "0.7.0, false",
    "0.7.0, true",
    "0.8.0, false",
    "0.8.0, true"
  })
  void node_startsWithTheDataOfARelease(String release, boolean rebuildsRows) throws Exception {
    Zip.unpack(Files.newInputStream(Released.file("rows-data-" + release + ".zip")), directory);
    if (rebuildsRows) {
      Files.move(TicketNode.store(directory).resolve("state"), directory.resolve("unused"));
    }
    try (TicketNode node = start()) {
      node.takeOnce("meat", "in-the-snapshot");
      node.takeOnce("meat", "in-the-log");
      assertThat(node.last("cheese")).isEqualTo(2);
      assertThat(node.take("meat")).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void newCluster_startsWithTheBackupOfARelease(String release) throws Exception {
    Restore.restore(Released.file("rows-backup-" + release), TicketNode.store(directory));
    try (TicketNode node = start()) {
      node.takeOnce("meat", "in-the-snapshot");
      assertThat(node.last("cheese")).isEqualTo(1);
      assertThat(node.take("meat")).isEqualTo(2);
    }
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    try (TicketNode node = start()) {
      node.take("cheese");
      node.takeOnce("meat", "in-the-snapshot");
      node.backUp(Released.file("rows-backup-" + version));
      node.take("cheese");
      node.takeOnce("meat", "in-the-log");
    }
    Zip.pack(directory, Released.file("rows-data-" + version + ".zip"));
  }

  private TicketNode start() throws Exception {
    return new TicketNode(directory, system -> StateStore.get(system).recording(new Desks()));
  }
}
