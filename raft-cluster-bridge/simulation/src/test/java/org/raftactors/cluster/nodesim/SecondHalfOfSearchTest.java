package org.raftactors.cluster.nodesim;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the second half of the seeds of {@link SeedSearch}. */
@Tag("release")
@Tag("search")
class SecondHalfOfSearchTest {

  @Test
  void freshSchedules_breakNoPromise() throws IOException {
    SeedSearch.playSecondHalf();
  }
}
