package org.raftactors.cluster.scenarios.requests;

import org.junit.jupiter.api.Tag;
import org.raftactors.cluster.fixtures.Via;

/** The requests mean the same for a client without a replica. */
@Tag("release")
@Tag("nodes")
class ExactlyOnceRemoteRequestsTest extends ExactlyOnceRequestsTest {
  @Override
  Via via() {
    return Via.REMOTE;
  }
}
