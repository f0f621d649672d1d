package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.Rows;

/** Deploys builds in a unit test. The page src-docs/testing.md quotes this class. */
class NextBuildTest {

  interface Renewal {
    String customer();

    long charge();
  }

  /** Adds up what each customer has paid, and renews every 30 days. */
  private static class Renewals<C extends Renewal> implements DiskMachine<C, String, Long> {
    static <C extends Renewal> Codecs<C, String, Long> codecs(Class<C> type) {
      return Codecs.of(type, String.class, Long.class).withKeys(Renewal::customer, it -> it);
    }

    @Override
    public Long apply(ApplyContext context, C renewal, DiskState state) {
      long paid = query(renewal.customer(), state) + renewal.charge();
      Rows rows = state.of(renewal.customer());
      rows.put("paid", Long.class, paid);
      rows.schedule("renewal", context.timestamp().plus(Duration.ofDays(30)), renewal);
      return paid;
    }

    @Override
    public Long query(String customer, DiskState state) {
      return state.of(customer).get("paid", Long.class).orElse(0L);
    }
  }

  private static final class OldBuild extends Renewals<OldBuild.Renew> {
    static final Codecs<OldBuild.Renew, String, Long> CODECS = codecs(OldBuild.Renew.class);

    record Renew(String customer, int cents) implements Renewal {
      @Override
      public long charge() {
        return cents;
      }
    }
  }

  private static final class NewBuild extends Renewals<NewBuild.Renew> {
    static final Codecs<NewBuild.Renew, String, Long> CODECS = codecs(NewBuild.Renew.class);

    record Renew(String customer, @JsonProperty("cents") long charge) implements Renewal {}
  }

  record Renamed(String customer, long charge) implements Renewal {}

  @Test
  void newBuild_runsTheRenewalsOfTheOldBuild() {
    // #deploy
    var before = MachineTestKit.of(OldBuild.CODECS, new OldBuild());
    before.run(new OldBuild.Renew("ann", 999)); // It charges, and schedules the next renewal.

    var after = before.deploy(NewBuild.CODECS, new NewBuild());
    after.advance(Duration.ofDays(30));
    assertEquals(2 * 999, after.query("ann"));
    // #deploy
  }

  @Test
  void deploy_failsAtOnce_ifAFieldWasRenamed() {
    var before = MachineTestKit.of(OldBuild.CODECS, new OldBuild());
    before.run(new OldBuild.Renew("ann", 999));

    assertThatThrownBy(() -> before.deploy(Renewals.codecs(Renamed.class), new Renewals<>()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("cannot read", "'renewal'", "'ann'", "Renamed");
  }
}
