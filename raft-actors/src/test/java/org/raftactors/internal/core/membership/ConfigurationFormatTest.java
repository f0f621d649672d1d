package org.raftactors.internal.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;

/** The bytes of configurations, which logs keep for ever. */
class ConfigurationFormatTest {

  private static final Configuration JOINT =
      new Configuration(
          List.of(new ReplicaId(2), new ReplicaId(3)),
          List.of(new ReplicaId(1)),
          List.of(new ReplicaId(1), new ReplicaId(2)),
          5,
          new Fence(7, true));

  /** Form; voters 2 and 3, learner 1, outgoing 1 and 2; last replica 5, generation 7, sealed. */
  private static final String BYTES =
      "01"
          + "0200000002000000000000000300000000000000"
          + "010000000100000000000000"
          + "0200000001000000000000000200000000000000"
          + "05000000000000000700000000000000"
          + "01";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  @Test
  void configuration_keepsItsBytes() {
    assertThat(ConfigurationFormat.write(JOINT)).isEqualTo(bytes(BYTES));
    ByteBuffer in = ByteBuffer.wrap(bytes(BYTES + "ff"));
    assertThat(ConfigurationFormat.read(in)).isEqualTo(JOINT);
    assertThat(in.remaining()).isEqualTo(1);
  }

  @Test
  void entry_endsWithAnEmptyAttachment() {
    assertThat(ConfigurationFormat.writeEntry(JOINT)).isEqualTo(bytes(BYTES + "00000000"));
    assertThat(ConfigurationFormat.readEntry(ByteBuffer.wrap(bytes(BYTES + "00000000"))))
        .isEqualTo(JOINT);
  }

  @Test
  void readEntry_refusesWhatOnlyALaterReleaseCanExecute() {
    assertRefused(bytes("02" + BYTES.substring(2) + "00000000"), "form 2, this release reads");
    assertRefused(bytes(BYTES.substring(0, BYTES.length() - 2) + "0200000000"), "unknown flags 2");
  }

  @Test
  void readEntry_refusesBytes_whenTheyAreCutOff() {
    byte[] whole = bytes(BYTES + "00000000");
    for (int length = 0; length < whole.length; length++) {
      assertRefused(Arrays.copyOf(whole, length), "");
    }
  }

  private static void assertRefused(byte[] bytes, String why) {
    assertThatThrownBy(() -> ConfigurationFormat.readEntry(ByteBuffer.wrap(bytes)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }
}
