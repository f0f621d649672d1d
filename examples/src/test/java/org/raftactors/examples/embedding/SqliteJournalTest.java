package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Connect;
import org.raftactors.Describe;
import org.raftactors.LogStore;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.Retry;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * A partition whose log is in a SQLite file, by the JDBC plugin of Pekko, as {@code
 * src-docs/plain-actors.md} describes it. The three replicas share the file.
 *
 * <p>An application needs the dependencies {@code org.apache.pekko:pekko-persistence-jdbc_2.13} and
 * {@code org.xerial:sqlite-jdbc}. The plugin has no schema for SQLite, so copy the method {@code
 * createTables}. Call it only when you first create the replicas. If the file is lost, its replicas
 * then stop with {@code no such table}, instead of voting with an empty log. The file {@code
 * log.db-wal} is part of the database. Deleted entries free space for reuse, but SQLite shrinks its
 * file only on {@code VACUUM}.
 */
@Tag("release")
@Tag("nodes")
class SqliteJournalTest {

  /** SQLite's codes for a damaged file, for one that is no database, and for missing tables. */
  private static final Set<Integer> DAMAGE =
      Set.of(
          SQLiteErrorCode.SQLITE_CORRUPT.code,
          SQLiteErrorCode.SQLITE_NOTADB.code,
          SQLiteErrorCode.SQLITE_ERROR.code);

  static final LogStore LOG_STORE =
      failure ->
          failure instanceof SQLiteException sqlite && DAMAGE.contains(sqlite.getErrorCode());

  private static final List<ReplicaId> VOTERS =
      List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));

  /** Long, so that few commands are enough to see old ones go. */
  private static final String NAME = "visits".repeat(20_000);

  private static final String EAGER =
      """
      raft-actors.partition {
        snapshot-after-entries = 5
        snapshot-growth = 0
        snapshots-kept = 1
        log-kept-entries = 1
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
      }
      """;

  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> replicas = new TreeMap<>();
  private final Path file;
  private final String url;
  private final Config config;
  private ActorSystem<Void> system;

  SqliteJournalTest(@TempDir Path directory) {
    file = directory.resolve("log.db");
    url = "jdbc:sqlite:" + file;
    config =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko-persistence-jdbc.shared-databases.log.db.url",
                    url + "?journal_mode=WAL&synchronous=FULL",
                    "raft-actors.partition.snapshot-directory",
                    directory.resolve("snapshots").toString()))
            .withFallback(ConfigFactory.parseString(EAGER))
            .withFallback(ConfigFactory.parseResources("sqlite-journal.conf"));
    system = newSystem();
  }

  private ActorSystem<Void> newSystem() {
    return ActorSystem.create(Behaviors.empty(), "sqlite", ConfigFactory.load(config));
  }

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
    replicas.clear();
  }

  private void restart() throws Exception {
    stop();
    system = newSystem();
  }

  /** Called when the replicas are new: at a later start, it would hide that the file was lost. */
  private static void createTables(String url) throws SQLException {
    execute(
        url,
        """
        CREATE TABLE event_journal (
          ordering INTEGER PRIMARY KEY,
          deleted INTEGER NOT NULL,
          persistence_id TEXT NOT NULL,
          sequence_number INTEGER NOT NULL,
          writer TEXT NOT NULL,
          write_timestamp INTEGER NOT NULL,
          adapter_manifest TEXT NOT NULL,
          event_payload BLOB NOT NULL,
          event_ser_id INTEGER NOT NULL,
          event_ser_manifest TEXT NOT NULL,
          meta_payload BLOB,
          meta_ser_id INTEGER,
          meta_ser_manifest TEXT,
          UNIQUE (persistence_id, sequence_number));
        CREATE TABLE snapshot (
          persistence_id TEXT NOT NULL,
          sequence_number INTEGER NOT NULL,
          created INTEGER NOT NULL,
          snapshot_ser_id INTEGER NOT NULL,
          snapshot_ser_manifest TEXT NOT NULL,
          snapshot_payload BLOB NOT NULL,
          meta_ser_id INTEGER,
          meta_ser_manifest TEXT,
          meta_payload BLOB,
          PRIMARY KEY (persistence_id, sequence_number));
        """);
  }

  private static void execute(String url, String statements) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(statements);
    }
  }

  private int count(String from) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + from)) {
      return rows.getInt(1);
    }
  }

  private static ReplicaSpec spec(ReplicaId self) {
    return new ReplicaSpec("my-cluster", new PartitionId(1), self, VOTERS);
  }

  private void spawn(ReplicaId self) {
    ActorRef<RaftPartition.Command> ref =
        system.systemActorOf(
            RaftPartition.create(
                PartitionSettings.of(system),
                spec(self),
                Counters.CODECS,
                partition -> new Counters(),
                LOG_STORE,
                Map.copyOf(replicas)),
            "counters-" + self,
            Props.empty());
    replicas.values().forEach(other -> other.tell(new Connect(self, ref)));
    replicas.put(self, ref);
  }

  private <T> T ask(ReplicaId replica, Function<ActorRef<T>, RaftPartition.Command> message) {
    return AskPattern.ask(
            replicas.get(replica), message, Duration.ofSeconds(30), system.scheduler())
        .toCompletableFuture()
        .join();
  }

  /** Adds one, at whichever replica leads, and returns the sum. */
  private long visit() {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              for (ReplicaId replica : replicas.keySet()) {
                ProposalResult<Long> outcome =
                    ask(replica, replyTo -> Propose.of(Counters.CODECS.command(), NAME, replyTo));
                if (outcome instanceof ProposalResult.Committed<Long> committed) {
                  return committed.result();
                }
              }
              return 0L;
            },
            sum -> sum > 0);
  }

  private void awaitVisits(ReplicaId replica, long expected) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> {
              ReadResult<Long> result =
                  ask(
                      replica,
                      replyTo ->
                          Read.of(Counters.CODECS.query(), NAME, ReadLevel.LINEARIZABLE, replyTo));
              assertThat(result)
                  .isInstanceOfSatisfying(
                      ReadResult.Answered.class,
                      answer -> assertThat(answer.result()).isEqualTo(expected));
            });
  }

  private String awaitFailure(ReplicaId replica) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> this.<PartitionStatus>ask(replica, Describe::new),
            status -> status.state() == State.FAILED)
        .detail();
  }

  @Test
  void replicas_recover_withoutTheEventsThatSnapshotsReplace() throws Exception {
    createTables(url);
    VOTERS.forEach(this::spawn);
    long visits = 0;
    while (visits < 25) {
      visits = visit();
    }
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> count("event_journal WHERE sequence_number = 1") == 0);
    assertThat(count("snapshot")).isGreaterThanOrEqualTo(VOTERS.size());

    restart();

    VOTERS.forEach(this::spawn);
    for (ReplicaId replica : VOTERS) {
      awaitVisits(replica, visits);
    }
    assertThat(visit()).isEqualTo(visits + 1);
  }

  private RaftClient<String, String, Long> startGroup() {
    var group =
        RaftGroup.of(
            system,
            "counters",
            3,
            RaftApplication.of(Counters.CODECS, partition -> new Counters()));
    for (int number = 1; number <= 3; number++) {
      var replica = group.replica(number, PartitionSettings.of(system), LOG_STORE);
      system.systemActorOf(replica, "counters-" + number, Props.empty());
    }
    return group.client();
  }

  private static long visit(RaftClient<String, String, Long> client, int number) {
    RequestId id = RequestId.forCommand("visit-" + number);
    return Retry.commit(unused -> client.proposeOnce(NAME, id)).result();
  }

  @Test
  void group_keepsItsStateAndItsRequestIds_afterARestart() throws Exception {
    createTables(url);
    var client = startGroup();
    for (int number = 1; number <= 25; number++) {
      assertThat(visit(client, number)).isEqualTo(number);
    }
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> count("event_journal WHERE sequence_number = 1") == 0);
    assertThat(count("event_journal")).isPositive();

    restart();

    var next = startGroup();
    assertThat(visit(next, 25)).isEqualTo(25);
    assertThat(visit(next, 26)).isEqualTo(26);
  }

  @Test
  void replica_rejoinsBothOthers_afterItsRowsAreLost() throws Exception {
    createTables(url);
    VOTERS.forEach(this::spawn);
    long visits = 0;
    while (visits < 12) {
      visits = visit();
    }
    for (ReplicaId replica : VOTERS) {
      awaitVisits(replica, visits);
    }
    restart();
    for (String table : List.of("event_journal", "snapshot")) {
      execute(url, "DELETE FROM " + table + " WHERE persistence_id = 'my-cluster|1|1'");
    }

    spawn(VOTERS.get(0));
    spawn(VOTERS.get(1));
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> this.<PartitionStatus>ask(VOTERS.get(0), Describe::new).detail(),
            detail -> detail.endsWith("no answer from [r3]."));
    spawn(VOTERS.get(2));

    awaitVisits(VOTERS.get(0), visits);
  }

  @Test
  void damagedEvent_stopsItsReplica() throws Exception {
    createTables(url);
    VOTERS.forEach(this::spawn);
    visit();
    restart();
    execute(
        url,
        """
        UPDATE event_journal
        SET event_payload = unhex(substr(hex(event_payload), 1, 2 * length(event_payload) - 2)
          || CASE substr(hex(event_payload), -2) WHEN '00' THEN '01' ELSE '00' END)
        WHERE persistence_id = 'my-cluster|1|1' AND sequence_number = 1
        """);

    spawn(VOTERS.get(0));

    assertThat(awaitFailure(VOTERS.get(0)))
        .contains("the journal is damaged", "my-cluster|1|1", "its checksum does not fit");
  }

  @Test
  void replicaThatLeft_staysEnded_afterARestart() throws Exception {
    createTables(url);
    VOTERS.forEach(this::spawn);
    visit();
    restart();
    ReplicaId left = VOTERS.get(2);

    RaftPartition.end(system, PartitionSettings.of(system), spec(left), LOG_STORE)
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);

    assertThat(count("event_journal WHERE persistence_id = 'my-cluster|1|3' AND NOT deleted"))
        .isEqualTo(1);
    restart();
    spawn(left);
    assertThat(awaitFailure(left)).startsWith("REMOVED");
  }

  @Test
  void lostFile_isNotTakenForAnEmptyLog() {
    spawn(VOTERS.get(0));

    assertThat(awaitFailure(VOTERS.get(0))).contains("the journal is damaged", "no such table");
  }

  @Test
  void foreignFile_countsAsDamage() throws Exception {
    Files.writeString(file, "no database".repeat(1_000));
    spawn(VOTERS.get(0));

    assertThat(awaitFailure(VOTERS.get(0)))
        .contains("the journal is damaged", "file is not a database");
  }
}
