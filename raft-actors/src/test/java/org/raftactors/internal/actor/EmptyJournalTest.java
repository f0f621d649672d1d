package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus.State;
import org.raftactors.core.membership.ReplicaId;

/** A replica with an empty journal promises nothing until its store has said that it is new. */
class EmptyJournalTest {

  private static final ReplicaId ONE = new ReplicaId(1);

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final TestPartition partition = new TestPartition(kit, 1, "", Ledger::new);
  private final List<CompletableFuture<Optional<Instant>>> questions = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() {
    partition.deletedAt =
        () -> {
          CompletableFuture<Optional<Instant>> answer = new CompletableFuture<>();
          questions.add(answer);
          return answer;
        };
    partition.start(ONE);
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  private CompletableFuture<Optional<Instant>> question(int index) {
    TestPartition.await(() -> questions.size() > index);
    return questions.get(index);
  }

  @Test
  void replica_waitsForTheAnswer_whileItsJournalIsEmpty() {
    CompletableFuture<Optional<Instant>> answer = question(0);
    assertThat(partition.describe(ONE).detail()).isEqualTo(Statuses.READING);
    assertThat(partition.events(ONE)).isEmpty();

    answer.complete(Optional.empty());
    partition.commit("a");
    partition.stop(ONE);
    partition.start(ONE);
    partition.commit("b");

    assertThat(questions).hasSize(1);
  }

  @Test
  void replica_asksAgainAndFails_whenItsJournalWasDeleted() {
    question(0).completeExceptionally(new IllegalStateException("the store is busy"));
    question(1).complete(Optional.of(Instant.EPOCH));

    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail()).contains("deleted at 1970-01-01T00:00:00Z");
    assertThat(partition.events(ONE)).isEmpty();
  }
}
