package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Codec;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;

/** Committed commands that one replica cannot read: a node with an older version, for instance. */
class UndecodableCommandTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  /** Reads no command that begins with "new". */
  private static final class OldCodec implements Codec<String> {

    @Override
    public byte[] encode(String value) {
      return PlainCodecs.TEXT.encode(value);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      String value = PlainCodecs.TEXT.decode(bytes, offset, length);
      if (value.startsWith("new")) {
        throw new IllegalArgumentException("no such command: " + value);
      }
      return value;
    }
  }

  @Test
  void replica_staysAVoter_whenItCannotReadACommand() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    partition.commit("a");
    ReplicaId leader = partition.awaitLeader();
    ReplicaId older = partition.other(leader);
    partition.stop(older);
    partition.commandCodec(older, new OldCodec());
    partition.start(older);
    long readable = partition.commit("b").token().index();
    partition.commit("new");
    partition.commit("c");

    TestPartition.await(() -> partition.describe(older).detail().contains("no such command: new"));
    PartitionStatus status = partition.describe(older);
    assertThat(status.state()).isEqualTo(PartitionStatus.State.RUNNING);
    assertThat(status.appliedIndex()).isEqualTo(readable);
    assertThat(status.detail()).contains(OldCodec.class.getName(), "blocked at entry");
    assertThat(partition.read(older, ReadLevel.LINEARIZABLE))
        .isInstanceOf(ReadResult.Rejected.class);

    ReplicaId third =
        partition.ids().stream()
            .filter(id -> !id.equals(older) && !id.equals(partition.awaitLeader()))
            .findFirst()
            .orElseThrow();
    partition.stop(third);
    partition.commit("d"); // with the older one's acknowledgement
    partition.start(third);
    partition.stop(older);
    partition.commandCodec(older, PlainCodecs.TEXT);
    partition.start(older);
    assertThat(partition.awaitConverged()).isEqualTo(List.of("a", "b", "new", "c", "d"));
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  /** A leader looks at what it takes in, so that only an older log can have such a command. */
  @Test
  void proposer_isAnswered_behindAnUnreadableCommand() {
    ReplicaId one = new ReplicaId(1);
    TestPartition partition = new TestPartition(kit, 1, "", Ledger::new);
    partition.start(one);
    partition.commit("a");
    partition.commit("new");
    partition.stop(one);
    partition.commandCodec(one, new OldCodec());
    partition.start(one);
    TestPartition.await(() -> partition.describe(one).detail().contains("blocked at entry"));

    assertThat(Await.done(partition.propose(one, "c")))
        .isNotInstanceOf(ProposalResult.Committed.class);
    assertThat(partition.ledger(one).applied()).containsExactly("a");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }
}
