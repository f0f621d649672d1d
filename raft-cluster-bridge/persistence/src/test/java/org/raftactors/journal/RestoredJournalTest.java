package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.PATIENCE;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.Restore;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** Events keep their offsets, and leases their grants, when a node builds its state again. */
@Tag("release")
@Tag("nodes")
class RestoredJournalTest {

  private static final String SHORT_LEASE =
      "raft-actors.lease { heartbeat-timeout = 8s, heartbeat-interval = 1s }\n";

  // The cluster's map decides on the partitions, and not these settings.
  private static final String OTHER_COUNTS =
      "raft-actors { node.partitions = 16, persistence.replicated.partitions-beside = 5 }\n";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void queriesAndLeases_goOn_afterARebuildAndARestore(boolean isAlone, @TempDir Path folder)
      throws IOException {
    try (JournalNodes one = start(isAlone)) {
      write(one.system(1), "first");
      Entity deleting = new Entity(one.system(1), "cart|0");
      await(deleting.snapshot("snapshot"));
      await(deleting.deleteTo(1));
      if (isAlone) {
        var partitions = one.node(1).cluster().partitions();
        await(partitions.split(one.partitionOf("cart|0")).thenCompose(partitions::whenDone));
      }
      List<EventEnvelope> first = tagged(one.system(1), Offset.noOffset());
      assertThat(first).hasSize(19);
      Offset between = await(queries(one.system(1)).currentOffset());
      long grant = acquire(one.system(1));
      Path backup = folder.resolve("journal.backup");
      try (InputStream bytes = one.node(1).backup(PATIENCE)) {
        BackupFile.write(bytes, backup);
      }

      one.kill(1);
      Files.move(one.directory(1).resolve("state"), folder.resolve("state"));
      one.start(1);
      assertThat(tagged(one.system(1), Offset.noOffset())).isEqualTo(first);
      assertThat(tagged(one.system(1), between)).isEmpty();

      one.wipe(1);
      Restore.restore(backup, one.directory(1));
      one.start(1, OTHER_COUNTS + "raft-actors.node.bootstrap = on");
      ActorSystem<?> client = one.client(OTHER_COUNTS);
      var live = queries(client).eventsByTag("tag", between).take(20).runWith(Sink.seq(), client);
      assertThat(tagged(one.system(1), Offset.noOffset())).isEqualTo(first);
      assertThat(Entity.recover(client, "cart|0")).containsExactly("snapshot");
      write(client, "second");
      assertThat(tagged(client, between)).hasSize(20);
      assertThat(live.toCompletableFuture()).as("a live query of a held cluster").isNotDone();
      await(one.node(1).cluster().resume());
      assertThat(await(live)).extracting(EventEnvelope::event).containsOnly("second");
      assertThat(acquire(client)).isGreaterThan(grant);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void offsetsOfUndoneEvents_stayRefused_afterNewWritesAndAnotherRestore(
      boolean isAlone, @TempDir Path folder) throws IOException {
    try (JournalNodes one = start(isAlone)) {
      write(one.system(1), "good");
      Offset good = tagged(one.system(1), Offset.noOffset()).get(19).offset();
      List<Offset> undone = new ArrayList<>();
      for (int round = 1; round <= 2; round++) {
        Path backup = folder.resolve(round + ".backup");
        try (InputStream bytes = one.node(1).backup(PATIENCE)) {
          BackupFile.write(bytes, backup);
        }
        write(one.system(1), "bad");
        undone.add(tagged(one.system(1), good).get(20 * round - 1).offset());
        undone.add(await(queries(one.system(1)).currentOffset()));
        one.wipe(1);
        Restore.restore(backup, one.directory(1));
        one.start(1, "raft-actors.node.bootstrap = on");

        ActorSystem<?> user = round == 1 ? one.system(1) : one.client("");
        write(user, "new");
        for (Offset offset : undone) {
          assertThatThrownBy(() -> tagged(user, offset)).hasStackTraceContaining("has undone");
        }
        List<EventEnvelope> kept = tagged(user, good);
        assertThat(kept).hasSize(20 * round).extracting(EventEnvelope::event).containsOnly("new");
        assertThat(tagged(user, kept.get(0).offset())).hasSize(kept.size() - 1);
      }
    }
  }

  @Test
  void readModel_getsAllEventsOrFails_afterARestoreWithRetention(@TempDir Path folder)
      throws IOException {
    try (JournalNodes one = start(true)) {
      Entity entity = new Entity(one.system(1), "cart|0");
      IntStream.rangeClosed(1, 6).forEach(i -> await(entity.persist(new Tagged(i, Set.of("tag")))));
      List<EventEnvelope> handled = tagged(one.system(1), Offset.noOffset());
      await(entity.snapshot("up to 6"));
      await(entity.deleteTo(4));
      Path backup = folder.resolve("journal.backup");
      try (InputStream bytes = one.node(1).backup(PATIENCE)) {
        BackupFile.write(bytes, backup);
      }

      one.wipe(1);
      Restore.restore(backup, one.directory(1));
      one.start(1, "raft-actors.node.bootstrap = on");

      Offset justBefore = handled.get(4).offset();
      Offset ofANightlyDump = handled.get(0).offset();
      assertThat(tagged(one.system(1), justBefore)).map(EventEnvelope::event).containsExactly(6);
      assertThatThrownBy(() -> tagged(one.system(1), ofANightlyDump))
          .hasStackTraceContaining("the events of 'cart|0' up to 4 are deleted");
    }
  }

  private static JournalNodes start(boolean isAlone) {
    return isAlone
        ? JournalNodes.alone(1, SHORT_LEASE)
        : JournalNodes.beside(
            1,
            SHORT_LEASE,
            system -> List.of(RaftPersistence.application(system), RaftLease.application()));
  }

  private static void write(ActorSystem<?> system, String event) {
    IntStream.range(0, 20)
        .mapToObj(i -> new Entity(system, "cart|" + i).persist(new Tagged(event, Set.of("tag"))))
        .toList()
        .forEach(JournalNodes::await);
  }

  private static List<EventEnvelope> tagged(ActorSystem<?> system, Offset after) {
    return await(queries(system).currentEventsByTag("tag", after).runWith(Sink.seq(), system));
  }

  private static RaftReadJournal queries(ActorSystem<?> system) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(RaftReadJournal.class, RaftPersistence.READ_JOURNAL);
  }

  private static long acquire(ActorSystem<?> system) {
    var lease = (RaftLease) LeaseProvider.get(system).getLease("a", "raft-actors.lease", "owner");
    Awaitility.await("the lease")
        .atMost(PATIENCE)
        .until(() -> await(lease.acquire().exceptionally(failure -> false)));
    return lease.grantNumber().orElseThrow();
  }
}
