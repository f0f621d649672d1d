package org.raftactors.journal.internal.connection;

import static org.assertj.core.api.Assertions.assertThatCode;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.raftactors.state.internal.store.FieldCheck;

class SweepersTest {

  @Test
  void machine_passesTheCheckOfItsFields() {
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.empty());
    try {
      var machine = Sweepers.of(kit.system()).machine();

      assertThatCode(() -> FieldCheck.refuseState(machine)).doesNotThrowAnyException();
    } finally {
      kit.shutdownTestKit();
    }
  }
}
