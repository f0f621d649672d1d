package org.raftactors.journal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.Test;
import org.raftactors.state.store.FieldCheck;

class SweepersTest {

  @Test
  void machine_causesNoWarningAboutItsFields() {
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.empty());
    try {
      var machine = Sweepers.of(kit.system()).machine();

      assertThat(
              LoggingTestKit.warn("can keep state")
                  .withOccurrences(0)
                  .expect(kit.system(), () -> FieldCheck.warnOfState(machine)))
          .isEmpty();
    } finally {
      kit.shutdownTestKit();
    }
  }
}
