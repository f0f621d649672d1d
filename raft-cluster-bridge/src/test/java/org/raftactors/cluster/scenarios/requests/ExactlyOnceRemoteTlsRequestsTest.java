package org.raftactors.cluster.scenarios.requests;

import org.junit.jupiter.api.Tag;
import org.raftactors.cluster.fixtures.Via;

/** The requests mean the same for a client without a replica that uses TLS. */
@Tag("release")
@Tag("nodes")
class ExactlyOnceRemoteTlsRequestsTest extends ExactlyOnceRequestsTest {
  @Override
  Via via() {
    return Via.REMOTE_TLS;
  }
}
