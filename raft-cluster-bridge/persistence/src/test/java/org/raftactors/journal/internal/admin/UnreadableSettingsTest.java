package org.raftactors.journal.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreadableSettingsTest {

  @Test
  void syntaxError_isNamedByItsLineAlone() throws InterruptedException {
    var said = new ByteArrayOutputStream();
    var out = new PrintStream(said, true, UTF_8);
    var tool = new JournalTool(() -> ConfigFactory.parseString("password hunter2"), out, out);

    assertThat(tool.run(List.of("events", "Cart|1"))).isEqualTo(1);

    assertThat(said.toString(UTF_8)).contains("String: 1").doesNotContain("hunter2");
  }
}
