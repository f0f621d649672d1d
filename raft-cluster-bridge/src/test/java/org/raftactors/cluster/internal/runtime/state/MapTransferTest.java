package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SinglePartitionMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Part;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Request;

/** A map in twenty parts, on a link that carries one part after the other. */
class MapTransferTest {
  private static final int PARTS = 20;
  private static final ClusterMap MAP = SinglePartitionMap.of(3);
  private static final byte[] BYTES = SystemMachine.STATE.encode(MAP);

  private final Queue<Part> link = new ArrayDeque<>();
  private final MapTransfer transfer = new MapTransfer(lender(), 2);
  private ActorRef<MapMessage> running = lender();
  private int sent;

  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // The identity is meant.
  private ActorRef<MapMessage> lender() {
    return (ActorRef<MapMessage>)
        Proxy.newProxyInstance(
            ActorRef.class.getClassLoader(),
            new Class<?>[] {ActorRef.class},
            (self, method, arguments) -> {
              if (method.getName().equals("equals")) {
                return self == arguments[0];
              } else if (running.equals(self)) {
                answer(((Request) arguments[0]).offset());
              }
              return null;
            });
  }

  private void answer(int offset) {
    int end = Math.min(BYTES.length, offset + (BYTES.length + PARTS - 1) / PARTS);
    link.add(new Part(1, offset, BYTES.length, Arrays.copyOfRange(BYTES, offset, end), running));
    sent++;
  }

  /** Asks anew at each tick without an open transfer, as the receivers of maps do. */
  private Optional<ClusterMap> fetch(int ticksForAPart, int ticks) {
    for (int tick = 1; tick <= ticks; tick++) {
      if (!transfer.tick("c", 0)) {
        answer(0);
      }
      if (tick % ticksForAPart == 0 && !link.isEmpty()) {
        Optional<ClusterMap> whole = transfer.add(link.remove(), "c", 0);
        if (whole.isPresent()) {
          return whole;
        }
      }
    }
    return Optional.empty();
  }

  @Test
  void map_arrivesWithFewDuplicates_whenEachPartOutlastsAllRetries() {
    assertThat(fetch(8, 8 * 2 * PARTS)).contains(MAP);
    assertThat(sent).isLessThanOrEqualTo(2 * PARTS);
  }

  @Test
  void lostPart_isAskedForAgain() {
    assertThat(fetch(1, 3)).isEmpty();
    link.clear();
    assertThat(fetch(1, 2 * PARTS)).contains(MAP);
  }

  @Test
  void transfer_goesOnAtOnce_whenALongCutHasEnded() {
    assertThat(fetch(1, 3)).isEmpty();
    for (int tick = 0; tick < 50; tick++) {
      transfer.tick("c", 0);
    }
    link.clear();
    assertThat(fetch(1, 2 * PARTS)).contains(MAP);
  }

  @Test
  void silentLender_isReplaced() {
    assertThat(fetch(1, 3)).isEmpty();
    link.clear();
    running = lender();
    assertThat(fetch(1, 2 * PARTS)).contains(MAP);
  }
}
