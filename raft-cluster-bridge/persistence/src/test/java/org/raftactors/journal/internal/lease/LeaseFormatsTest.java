package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;

/** What the lease stores and sends must stay readable, so none of these bytes may change. */
class LeaseFormatsTest {

  private static final HexFormat HEX = HexFormat.of();
  private static final UUID HOLDER = new UUID(1, 2);
  private static final String HOLDER_BYTES = "0000000000000001" + "0000000000000002";
  private static final LeaseCommand ACQUIRE = new LeaseCommand.Acquire("n", "o", HOLDER, 3, 300);
  private static final String ACQUIRE_BYTES = "016e" + "016f" + HOLDER_BYTES + "03" + "ac02";

  @Test
  void commands_keepTheirBytes() {
    assertBytes(LeaseCommand.CODEC, ACQUIRE, "0100" + ACQUIRE_BYTES);
    assertBytes(LeaseCommand.CODEC, new LeaseCommand.Renew(List.of(9L)), "0101010000000000000009");
    assertBytes(
        LeaseCommand.CODEC,
        new LeaseCommand.Release("n", HOLDER, 3),
        "0102016e" + HOLDER_BYTES + "03");
  }

  @Test
  void queriesAndAnswers_keepTheirBytes() {
    assertBytes(LeaseMachine.CODECS.query(), "n", "01016e");
    assertBytes(LeaseAnswer.CODEC, new LeaseAnswer.Granted(9), "01000000000000000009");
    assertBytes(LeaseAnswer.CODEC, new LeaseAnswer.Held("o"), "0101016f");
    assertBytes(LeaseAnswer.CODEC, new LeaseAnswer.Renewed(List.of(9L)), "0102010000000000000009");
    assertBytes(LeaseAnswer.CODEC, new LeaseAnswer.Full(), "0103");
    assertBytes(LeaseAnswer.CODEC, new LeaseAnswer.NotHeld(), "0104");
  }

  @Test
  void snapshot_keepsItsBytes() {
    SimulatedCluster cluster = new SimulatedCluster();
    cluster.apply(ACQUIRE, 0);
    String grant = "0006474846204000";
    String expiry = "0000019b76daa92c";

    assertThat(HEX.formatHex(cluster.rebuildFromSnapshot()))
        .isEqualTo("01" + grant + "01" + ACQUIRE_BYTES + grant + expiry);
    assertThat(LeaseMachine.APPLICATION.name()).isEqualTo("pekko-lease");
  }

  @Test
  void command_isRefused_withAnotherVersionOrKind() {
    assertThatThrownBy(() -> decode(LeaseCommand.CODEC, "020100")).hasMessageContaining("version");
    assertThatThrownBy(() -> decode(LeaseCommand.CODEC, "0103"))
        .hasMessageContaining("cannot read a command of the lease");
  }

  private static <T> void assertBytes(Codec<T> codec, T value, String hex) {
    assertThat(HEX.formatHex(codec.encode(value))).isEqualTo(hex);
    assertThat(decode(codec, hex)).isEqualTo(value);
  }

  private static <T> T decode(Codec<T> codec, String hex) {
    return codec.decode(HEX.parseHex(hex), 0, hex.length() / 2);
  }
}
