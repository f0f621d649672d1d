package org.raftactors.internal.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class NodeSecurityTest {

  private static final String EVERYWHERE = "0.0.0.0";

  private static Config plainText(String decision) {
    return ConfigFactory.parseMap(Map.of("raft-actors.security.plain-text", decision))
        .withFallback(ConfigFactory.defaultReference());
  }

  @Test
  void httpsCertificate_isAProblem_beforeItExpires(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa();
    TestCa.Node node = new TestCa.Node(directory, "n1", ca.issue("n1", 20), ca);
    node.security.httpsEngines(NodeTls.CERTIFICATE, NodeTls.KEY);
    assertThat(node.security.status().problems()).isEmpty();
    node.advanceTo(19);
    assertThat(node.security.status().problems()).anyMatch(each -> each.startsWith("HTTPS: "));
  }

  /** Only asks the guard, and opens no socket. */
  @Test
  void plainText_isRefusedBeyondLoopback_byDefault() {
    NodeSecurity security =
        new NodeSecurity(ConfigFactory.defaultReference(), InstantSource.system());
    security.checkPlainText("HTTP", "127.0.0.1");
    assertThatThrownBy(() -> security.checkPlainText("HTTP", EVERYWHERE))
        .hasMessageContainingAll("HTTP at 0.0.0.0", "security.tls", "plain-text = allowed");
  }

  @ParameterizedTest
  @CsvSource({
    "tcp, '', 127.0.0.1, false",
    "tcp, '', 203.0.113.7, true",
    "aeron-udp, '', 203.0.113.7, true",
    "tcp, 0.0.0.0, 127.0.0.1, true",
    "tcp, 127.0.0.1, 203.0.113.7, false",
    "tls-tcp, 0.0.0.0, 203.0.113.7, false"
  })
  void remoting_isJudgedByTheAddressThatItBinds(
      String transport, String bind, String host, boolean isRefused) {
    Config config =
        ConfigFactory.parseMap(Map.of("transport", transport, "bind.hostname", bind))
            .atPath("pekko.remote.artery")
            .withFallback(ConfigFactory.defaultReference());
    NodeSecurity security = new NodeSecurity(config, InstantSource.system());
    security.checkRemoting(new Address("pekko", "local"));

    Throwable refusal =
        catchThrowable(() -> security.checkRemoting(new Address("pekko", "shop", host, 2551)));

    assertThat(refusal instanceof IllegalArgumentException).isEqualTo(isRefused);
  }

  @ParameterizedTest
  @ValueSource(strings = {"token", "plaintext", "tls.crls", "ssl.certificate"})
  void misspeltSetting_isRefused(String key) {
    Config config =
        ConfigFactory.parseMap(Map.of("raft-actors.security." + key, "secret"))
            .withFallback(plainText(""));
    assertThatThrownBy(() -> NodeSecurity.checkFiles(config))
        .hasMessageStartingWith("raft-actors.security." + key + " is no setting")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "admin hunter2hunter2hunter2",
        "-----BEGIN PRIVATE KEY-----\nMIGH/hunter2+AgEA\n-----END PRIVATE KEY-----",
        "hunter2\0"
      })
  void secretInPlaceOfItsFile_isNotRepeated(String secret) {
    for (String value : List.of(secret, secret.repeat(1_000))) {
      Throwable refusal = catchThrowable(() -> TextFile.read("the.setting", value));

      assertThat(refusal).hasMessageStartingWith("the.setting must name a file").hasNoCause();
      assertThat(refusal).hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void tokensAsASection_areNotRepeated() {
    Config config =
        ConfigFactory.parseString("raft-actors.security.tokens { hunter2 = admin }")
            .withFallback(plainText("refused"));
    assertThatThrownBy(() -> NodeSecurity.checkFiles(config))
        .hasMessageStartingWith("raft-actors.security.tokens must be one text")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void declaredDecision_counts() {
    new PlainText(plainText("allowed")).check("HTTP", EVERYWHERE);
    assertThatThrownBy(() -> new PlainText(plainText("")).check("HTTP", EVERYWHERE))
        .hasMessageContaining("would speak plain text");
    assertThatThrownBy(() -> new PlainText(plainText("on")))
        .hasMessageContaining("must be allowed or refused");
  }

  @Test
  void refusals_fillNeitherLogNorMemory() {
    Logger logger = (Logger) LoggerFactory.getLogger(NodeSecurity.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(ch.qos.logback.classic.Level.WARN);
    Refusals refusals = new Refusals(() -> TestCa.START);
    try {
      for (int i = 0; i < 1000; i++) {
        refusals.add("link", RefusalReason.FOREIGN, "", "stranger " + i);
        refusals.add("link", RefusalReason.REVOKED, "host", "two\nlines");
      }
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }
    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .hasSize(12)
        .contains(
            "link with host refused (revoked): two?lines",
            "link with host refused (revoked, 100 times): two?lines");
    assertThat(refusals.newestFirst()).hasSize(32);
    assertThat(refusals.counts()).containsEntry("foreign", 1000L).containsEntry("expired", 0L);
  }
}
