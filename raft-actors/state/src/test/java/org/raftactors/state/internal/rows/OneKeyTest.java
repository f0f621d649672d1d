package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyNotOwnedException;

/** The keys of a request in production, if the codecs name no keys. */
class OneKeyTest {

  private final TestReplica replica = new TestNode().start(1);

  @Test
  void confirmedAndListedKeys_leaveRoomForTheOwnKey() {
    replica.put("listed", "n", "1").end();

    replica.apply(
        state -> {
          OneKey request = new OneKey(state, Optional.empty(), false);
          assertThat(request.owns("confirmed")).isTrue();
          request.of("confirmed");
          request.keys(10).forEach(request::of);
          request.of("own");

          assertThat(request.own()).isEqualTo("own");
          assertThatThrownBy(() -> request.of("second")).isInstanceOf(KeyNotOwnedException.class);
        });
  }
}
