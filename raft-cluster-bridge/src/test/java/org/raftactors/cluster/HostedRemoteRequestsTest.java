package org.raftactors.cluster;

import org.junit.jupiter.api.Tag;

/** The requests mean the same for a client without a replica. */
@Tag("release")
@Tag("nodes")
class HostedRemoteRequestsTest extends HostedRequestsTest {
  @Override
  Via via() {
    return Via.REMOTE;
  }
}
