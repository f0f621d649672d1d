package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Snapshots name the members as of their own position, whatever was appended since. */
class SnapshotSourceTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Configuration ALONE = Configuration.ofVoters(List.of(ONE));
  private static final Configuration TWO = Configuration.ofVoters(List.of(ONE, new ReplicaId(2)));
  private static final ReplicaSpec SPEC =
      new ReplicaSpec("c", new PartitionId(1), ONE, List.of(ONE));

  private static LogEntry command(long index) {
    return new LogEntry(index, 1, index, EntryKind.COMMAND, Payload.EMPTY);
  }

  private static LogEntry change(long index, Configuration to) {
    Payload payload = Payload.of(ConfigurationFormat.writeEntry(to));
    return new LogEntry(index, 1, index, EntryKind.CONFIGURATION, payload);
  }

  @Test
  @DisplayName("76: a label has the configuration that was applied last")
  void label_hasTheConfigurationThatWasAppliedLast() {
    SnapshotSource source =
        new SnapshotSource(
            SPEC, new SnapshotSource.Origin(ALONE, 0, AppliedDigest.empty(), 0), () -> 0);
    source.add(command(1));
    assertThat(source.label(new LogPosition(1, 1)).base().configuration()).isEqualTo(ALONE);
    source.add(change(2, TWO));
    source.add(command(3));
    assertThat(source.label(new LogPosition(3, 1)).base().configuration()).isEqualTo(TWO);
  }

  /** A state machine that has applied three entries by itself. */
  private static final class Stored implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(new byte[0]);
    }

    @Override
    public void restore(SnapshotReader in) {}

    @Override
    public long durableIndex() {
      return 3;
    }
  }

  @Test
  @DisplayName("76: a state machine with storage of its own begins with the members as of there")
  void origin_hasTheConfigurationOfItsPosition_whenTheMachineStoresItself() {
    SnapshotBase base = SnapshotBase.initial(ALONE);
    List<LogEntry> entries =
        List.of(command(1), change(2, TWO), command(3), change(4, ALONE), command(5));
    DurableState durable =
        DurableState.initial(base)
            .after(new Written(new HardState(1, ONE), base, LogPosition.ZERO, entries, 5), 1);
    ActorTestKit kit = ActorTestKit.create();
    try {
      ReplicaBlueprint<String, String, String> blueprint =
          new ReplicaBlueprint<>(
              PartitionSettings.of(
                  ConfigFactory.parseString(
                          "raft-actors.partition { read-journal-plugin-id = none }")
                      .withFallback(ConfigFactory.defaultReference())),
              SPEC,
              new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
              partition -> new Stored(),
              failure -> false,
              ReplicaEnvironment.standard(ProcessEnvironment.real()));
      Tenancy tenancy = new Tenancies().request(kit.system(), blueprint);
      assertThat(RecoveredStateMachine.of(blueprint, tenancy, durable).origin().configuration())
          .isEqualTo(TWO);
    } finally {
      kit.shutdownTestKit();
    }
  }
}
