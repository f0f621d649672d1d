package org.raftactors.statements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RequestId;
import org.raftactors.fixtures.Retry;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.Postgres;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.statements.Ledger.Line;

/** The recipe of src-docs/feeds.md takes every key that can have rows. */
@Tag("release")
@Tag("nodes")
class UnusualKeysTest {

  private static final String NOISE = noise();
  private static final String LONGEST = "k".repeat(Rows.MAX_KEY_BYTES - 1);
  private static final List<String> KEYS =
      List.of(
          "a", "a\0", "a\1\2", "a?", "a\ud800", "a\udc00", NOISE + "1", NOISE + "2", LONGEST + "1");

  record Change(int key, String name) {}

  /** Commands give the number of their key, because no command could hold the longest key. */
  private static final class Lines implements DiskMachine<Change, String, String> {
    @Override
    public String apply(ApplyContext context, Change change, DiskState state) {
      Rows rows = state.of(KEYS.get(change.key()));
      switch (change.name()) {
        case "erase" -> rows.deleteRange(RowRange.all());
        case "delete" -> rows.delete("line/1");
        default -> rows.put(change.name(), Line.class, new Line("", change.key(), 1, 1));
      }
      return "";
    }

    @Override
    public String query(String query, DiskState state) {
      return "";
    }
  }

  private static String noise() {
    byte[] bytes = new byte[2250];
    new SplittableRandom(1).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static RaftApplication<Change, String, String> application(ActorSystem<?> system) {
    var codecs = Codecs.of(Change.class, String.class, String.class);
    return RaftApplication.of(codecs, StateStore.get(system).recording(new Lines()));
  }

  @Test
  void table_copiesAndFollowsEveryKey() throws IOException {
    try (Postgres postgres = Postgres.start();
        JournalNodes nodes =
            JournalNodes.withMain(
                1, "raft-actors.node.partitions = 1", UnusualKeysTest::application)) {
      PGSimpleDataSource database = new PGSimpleDataSource();
      database.setUrl(postgres.url("postgres"));
      postgres.sql("postgres", StatementsTest.TABLES);
      var client = nodes.node(1).client(application(nodes.system(1)));
      changeAll(client, "line/1");
      changeAll(client, "line/2"); // A page of the copy ends between these rows of a long key.

      var offsets = OffsetStore.jdbc(database, "offsets");
      var runner =
          RaftProjection.ofRows("statements", client, offsets, "line/", new Statements())
              .start(nodes.system(1));
      awaitRows(postgres, 2);
      changeAll(client, "line/3");
      awaitRows(postgres, 3);
      changeAll(client, "delete");
      awaitRows(postgres, 2);
      changeAll(client, "erase");
      awaitRows(postgres, 0);
      await(runner.stop());
    }
  }

  private static void changeAll(RaftClient<Change, String, String> client, String name) {
    for (int key = 0; key < KEYS.size(); key++) {
      Change change = new Change(key, name);
      Retry.commit(
          id -> client.proposeOnce("", change, RequestId.forCommand(id), JournalNodes.PATIENCE));
    }
  }

  private static void awaitRows(Postgres postgres, int ofEachKey) {
    Awaitility.await()
        .atMost(JournalNodes.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(postgres.sql("postgres", "SELECT count(*) FROM statements"))
                    .containsExactly(String.valueOf(ofEachKey * KEYS.size())));
  }
}
