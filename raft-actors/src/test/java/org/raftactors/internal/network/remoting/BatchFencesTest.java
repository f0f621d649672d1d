package org.raftactors.internal.network.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.requests.ProposeBatch;

class BatchFencesTest {

  private static final String CLIENT = "pekko://s@client:1/system/" + BatchFences.REPLIES + "#7";

  private final BatchFences fences = new BatchFences();

  @Test
  void fence_dropsOnlyEarlierBatchesOfItsLane() {
    assertThat(admits(CLIENT, 1, 3, 10, true)).isTrue();

    assertThat(admits(CLIENT, 1, 3, 9, false)).isFalse();
    assertThat(admits(CLIENT, 1, 3, 9, true)).as("an earlier fence").isFalse();
    assertThat(admits(CLIENT, 1, 3, 11, false)).as("a later batch").isTrue();
    assertThat(admits(CLIENT, 1, 4, 9, false)).as("another lane").isTrue();
    assertThat(admits(CLIENT, 2, 3, 9, false)).as("another partition").isTrue();
    assertThat(admits(CLIENT + "1", 1, 3, 9, false)).as("another run").isTrue();
  }

  @Test
  void batchThatIsNoFence_dropsNothing() {
    assertThat(admits(CLIENT, 1, 3, 10, true)).isTrue();
    assertThat(admits(CLIENT, 1, 3, 12, false)).isTrue();

    assertThat(admits(CLIENT, 1, 3, 11, false)).isTrue();
  }

  @Test
  void marks_keepTheFenceAndTheNumber_whenTheLaneOverflows() {
    for (int lane : new int[] {1 << 16, -1}) {
      long id = BatchFences.marks(lane, false) | 5;
      assertThat(BatchFences.isFence(id)).isFalse();
      assertThat(BatchFences.numberOf(id)).isEqualTo(5);
    }
  }

  @Test
  void fullTable_keepsARenewedFence() {
    for (int lane = 0; lane < BatchFences.MAX_FENCES; lane++) {
      assertThat(admits(CLIENT, 1, lane, 10, true)).isTrue();
    }
    assertThat(admits(CLIENT, 1, 0, 20, true)).isTrue();
    assertThat(admits(CLIENT, 1, BatchFences.MAX_FENCES, 10, true)).isTrue();

    assertThat(admits(CLIENT, 1, 0, 19, false)).isFalse();
  }

  @Test
  void fence_holdsBetweenARelayAndTheDirectWay() {
    byte[] client = CLIENT.getBytes(StandardCharsets.UTF_8);
    String relayed =
        "pekko://s@relay:1/temp/relay/"
            + Base64.getUrlEncoder().withoutPadding().encodeToString(client);

    assertThat(admits(relayed, 1, 3, 10, true)).isTrue();
    assertThat(admits(CLIENT, 1, 3, 9, false)).isFalse();
    assertThat(admits(CLIENT, 1, 3, 20, true)).isTrue();
    assertThat(admits(relayed, 1, 3, 19, false)).isFalse();
  }

  @Test
  void otherPrograms_chooseTheirIdsFreely() {
    for (String asker : List.of("pekko://s@h:1/user/asker#7", "pekko://s@h:1/temp/$a")) {
      assertThat(admits(asker, 1, 3, 10, true)).isTrue();
      assertThat(admits(asker, 1, 3, 9, false)).isTrue();
    }
  }

  @Test
  void fullTable_forgetsOnlyTheOldestFence() {
    for (int lane = 0; lane <= BatchFences.MAX_FENCES; lane++) {
      assertThat(admits(CLIENT, 1, lane, 10, true)).isTrue();
    }

    assertThat(admits(CLIENT, 1, 0, 9, false)).isTrue();
    assertThat(admits(CLIENT, 1, 1, 9, false)).isFalse();
  }

  private boolean admits(String asker, int partition, int lane, long number, boolean isFence) {
    var replyTo =
        (ActorRef<?>)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ActorRef.class},
                (proxy, method, arguments) ->
                    method.getName().equals("path") ? ActorPaths.fromString(asker) : proxy);
    long id = BatchFences.marks(lane, isFence) | number;
    return fences.admits(
        new PartitionId(partition),
        new ProposeBatch(id, List.of(Payload.EMPTY), replyTo.unsafeUpcast()));
  }
}
