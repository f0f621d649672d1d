package org.raftactors.internal.commands.post;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.internal.core.once.FailureCause;

class DeclinedTest {

  /** Release 0.8.0 sends these words, and its clients look for them. */
  private static final String RELEASED_DETAIL =
      "The command would make a call, which needs format level 8, and had no effect. Upgrade all"
          + " nodes, and then run 'raft-admin raise-level 8'. In a group, upgrade all members.";

  @Test
  void storedVerdict_keepsItsCause_whenACallWasDeclinedForTheLevel() {
    Declined stored = Declined.of(FailureCause.COMMAND_FAILED, "level-not-raised");

    assertThat(stored.rejection()).isEqualTo(RejectCause.LEVEL_NOT_RAISED);
    assertThat(stored.detail()).isEqualTo(RELEASED_DETAIL);
  }

  @Test
  void callThatTheLastReleaseDeclines_isDeclinedForItsEffects() {
    Rejection sent =
        ProposalResult.Rejected.of(
            RejectCause.LEVEL_NOT_RAISED, RELEASED_DETAIL, Optional.empty(), Duration.ZERO);

    assertThat(Declined.isForItsEffects(sent)).isTrue();
  }
}
