package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.AttachmentFormat;
import org.raftactors.internal.core.reshape.Span;

/** The bytes of splits, seals and absorptions, which logs keep for ever. */
class AttachmentBytesTest {

  private static final String IDS = "0500000000000000" + "0600000000000000";
  private static final String LOWER = "03000000" + "0700000000000000" + "ffffffffffffff7f";
  private static final String UPPER = "03000000" + "0000000000000080" + "ffffffffffffffff";
  private static final String MEMBERS = "010000000100000000000000" + "010000000200000000000000";
  private static final List<String> BYTES =
      List.of(
          "01" + IDS + LOWER + UPPER + MEMBERS,
          "02" + IDS,
          "03" + IDS + "0800000000000000" + UPPER + "0900000000000000");

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  private static void assertRefused(String hex, String why) {
    assertThatThrownBy(() -> AttachmentFormat.read(bytes(hex)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  @Test
  void attachments_keepTheirBytes() {
    for (int i = 0; i < BYTES.size(); i++) {
      Attachment attachment = Samples.attachments().get(i);
      assertThat(HexFormat.of().formatHex(AttachmentFormat.write(attachment)))
          .isEqualTo(BYTES.get(i));
      assertThat(AttachmentFormat.read(bytes(BYTES.get(i)))).isEqualTo(attachment);
    }
  }

  @Test
  void read_refusesOtherBytes() {
    assertRefused("04" + IDS, "kind 4, this release reads kinds 1 to 3");
    assertRefused("01" + IDS + UPPER + UPPER + MEMBERS, "must adjoin");
    assertRefused("01" + IDS + LOWER + UPPER + "ffffffff", "cut off");
    for (String whole : BYTES) {
      assertRefused(whole + "0000", "2 bytes too many");
      for (int length = 2; length < whole.length(); length += 2) {
        assertRefused(whole.substring(0, length), "cut off");
      }
    }
  }

  @Test
  void ranges_doNotAdjoinAroundTheEndOfTheKeySpace() {
    assertThat(new Span(1, 9, -1).adjoins(new Span(1, 0, 7))).isFalse();
    assertThat(new Span(1, 8, -1).adjoins(new Span(1, 0, 7))).isTrue();
  }
}
