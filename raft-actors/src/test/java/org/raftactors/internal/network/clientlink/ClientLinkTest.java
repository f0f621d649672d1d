package org.raftactors.internal.network.clientlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;

class ClientLinkTest {

  private static final LinkAddress ADDRESS = new LinkAddress("host", 1, 2, 3);

  private static final class ClosingCarrier implements ReplicaLinks.Carrier {
    boolean isClosing;
    boolean isOpen = true;
    boolean isBroken;

    @Override
    public void send(ClientFrame frame) {}

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public boolean isClosing() {
      return isClosing;
    }

    @Override
    public boolean isBroken() {
      return isBroken;
    }

    @Override
    public boolean isDoubtful() {
      return false;
    }

    @Override
    public long pendingBytes() {
      return 0;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("NullAway") // Nothing is serialized.
  void closedConnection_castsDoubtOnBothNodesOnlyIfItHasBroken(boolean breaks) {
    ClosingCarrier carrier = new ClosingCarrier();
    var links =
        (ReplicaLinks)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicaLinks.class},
                (proxy, method, arguments) -> carrier);
    ClientLink link = new ClientLink(links, "n1", "n2", ADDRESS, null, () -> 0);
    link.tick(true);
    ClientLink.Way way = Objects.requireNonNull(link.way());
    assertThat(way.hasRoomForCommands(1)).isTrue();

    carrier.isClosing = true;
    assertThat(way.hasRoomForCommands(1)).isFalse();
    assertThat(way.isSound()).isTrue();

    carrier.isOpen = false;
    carrier.isBroken = breaks;
    assertThat(way.isSound()).isEqualTo(!breaks);
    assertThat(link.tick(true)).as("news for the other node").isEqualTo(breaks);
    assertThat(link.offer(ADDRESS).breaks()).isEqualTo(breaks ? 1 : 0);
  }
}
