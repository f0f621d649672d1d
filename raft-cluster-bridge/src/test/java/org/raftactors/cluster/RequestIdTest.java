package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.Id;

class RequestIdTest {

  @Test
  void requestId_hasTheHashThatIsStored() {
    assertThat(RequestId.of("a", "").id())
        .isEqualTo(new Id(0x022a6979e6dab7aaL, 0x5ae4c3e5e45f7e97L));
  }
}
