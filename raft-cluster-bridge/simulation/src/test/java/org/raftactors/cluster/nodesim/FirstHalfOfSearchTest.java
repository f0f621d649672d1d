package org.raftactors.cluster.nodesim;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the first half of the seeds of {@link SeedSearch}. */
@Tag("release")
@Tag("search")
class FirstHalfOfSearchTest {

  @Test
  void freshSchedules_breakNoPromise() throws IOException {
    SeedSearch.playFirstHalf();
  }
}
