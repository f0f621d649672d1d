package org.raftactors.cluster.nodesim.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shows that the model keeps the contract, and answers random operations as the real store does.
 */
@Tag("long")
class ModelStoreContractTest extends StoreContract {

  ModelStoreContractTest() {
    super(new StoreUnderTest.Model());
  }

  @Test
  void randomOperations_getTheAnswersAndBatchNumbersOfTheRealStore() {
    List<String> real = answers(new StoreUnderTest.Real(), root.resolve("real"));
    List<String> model = answers(new StoreUnderTest.Model(), root.resolve("model"));

    assertThat(model).containsExactlyElementsOf(real);
    assertThat(String.join(" ", real)).contains("write ok", "FENCED", "OUT_OF_ORDER", "rejected");
  }

  private static List<String> answers(StoreUnderTest kind, Path directory) {
    RandomGenerator random = new SplittableRandom(33);
    List<String> answers = new ArrayList<>();
    for (int start = 0; start < 3; start++) {
      try (StoreUser user = kind.user(directory)) {
        user.open();
        for (int i = 0; i < 100; i++) {
          String id = "p" + random.nextInt(3);
          answers.add(id + " " + operate(user, id, random) + " in batch " + user.batch());
        }
      }
    }
    return answers;
  }

  private static String operate(StoreUser user, String id, RandomGenerator random) {
    long some = random.nextInt(8);
    String writer = "w" + random.nextInt(12);
    return switch (random.nextInt(14)) {
      case 0, 1, 2, 3 -> {
        String recovered = user.recover(id);
        long next = Long.parseLong(recovered.substring(recovered.lastIndexOf(' ') + 1)) + 1;
        Object second = some == 0 ? new Object() : "f" + some;
        yield recovered + " write " + user.write(id, writer, next, "e" + next, second);
      }
      case 4 -> "write " + user.write(id, writer, some + 1, "stray");
      case 5 -> "replay " + user.recover(id, some, random.nextInt(20), random.nextInt(5));
      case 6 -> "delete " + user.deleteEvents(id, some);
      case 7 -> "save " + user.saveSnapshot(id, some, writer);
      case 8 -> "load " + user.loadSnapshot(id, some);
      case 9 -> "delete snapshots " + done(user.cleanup().deleteSnapshotsTo(id, some));
      case 10 -> "query " + user.query(id, some, random.nextInt(20));
      case 11 -> "forget " + (some < 4 ? done(user.cleanup().forget(id)) : "nothing");
      case 12 -> "forgotten " + done(user.cleanup().forgotten(id)).isPresent();
      default -> "ids " + user.persistenceIds() + user.store().journals("p");
    };
  }
}
