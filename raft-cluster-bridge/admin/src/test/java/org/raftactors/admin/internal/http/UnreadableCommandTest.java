package org.raftactors.admin.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Codec;

class UnreadableCommandTest {

  record Renew(String customer, String plan) {}

  private static String inBase64(byte[] command) {
    return "base64:" + Base64.getEncoder().encodeToString(command);
  }

  private static String renewal(String plan) {
    return inBase64(Codec.of(Renew.class).encode(new Renew("c7", plan)));
  }

  @Test
  void cbor_isShownAsJson() {
    assertThat(UnreadableCommand.shown(renewal("pro")))
        .contains("{\"customer\":\"c7\",\"plan\":\"pro\"}");
  }

  @Test
  void longCommand_showsItsFirstFields() {
    String cut = renewal("x".repeat(5_000)).substring(0, 2_000) + "...";

    assertThat(UnreadableCommand.shown(cut)).contains("{\"customer\":\"c7\",\"plan\"...");
  }

  @Test
  void otherBytes_areShownAsRowsShowsThem() {
    assertThat(UnreadableCommand.shown(inBase64("renew c7".getBytes(UTF_8))))
        .contains("\"renew c7\"");
    assertThat(UnreadableCommand.shown(inBase64(new byte[] {-1, 0, 1}))).contains("0xff0001");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Renew[customer=c7]", "base64:=a", "base64: is a prefix"})
  void decodedCommand_isLeftAlone(String command) {
    assertThat(UnreadableCommand.shown(command)).isEmpty();
  }
}
