package org.raftactors.internal.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.codec.LinkAddress;

class LinkGreetingTest {

  /** As release 0.1.0 writes it, whose nodes close a link that begins in any other way. */
  @Test
  void releasedGreeting_isUnchanged() {
    LinkAddress address = new LinkAddress("host", 1, 0x0102030405060708L, -2);
    byte[] released = HexFormat.of().parseHex("5241464c010102030405060708fffffffffffffffe");
    assertThat(LinkGreeting.to(address).array()).isEqualTo(released);
    assertThat(LinkGreeting.isFor(address, released)).isTrue();
  }
}
