package org.raftactors.internal.commands.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.stream.StreamWorld.NOBODY;
import static org.raftactors.internal.commands.stream.StreamWorld.PARTITION;
import static org.raftactors.internal.commands.stream.StreamWorld.SECOND;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How long a replica keeps its log for a reader that has gone silent. */
class LogHoldTest {

  @Test
  void log_isHeldForAsLongAsTheReaderHasAsked() {
    ModelReplica replica = new StreamWorld(1, 1).replicas.get(0);
    replica.applyUpTo(10);
    var start = Optional.of(LogFeed.start(PARTITION));

    replica.feed.receive(
        new FollowLog("projection", 1, FollowLog.Kind.HOLD, start, NOBODY, false, 600_000), 0);

    assertThat(replica.feed.heldFrom(599 * SECOND)).isOne();
    assertThat(replica.feed.heldFrom(601 * SECOND)).isGreaterThan(10);
  }
}
