package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityArgumentsTest {

  @ParameterizedTest
  @CsvSource({
    "--tokens, '', must name a file",
    "--tls-crl, a, needs --tls-cert",
    "--https-cert, a, needs --https-key",
    "--plain-text, on, must be allowed or refused"
  })
  void incompleteSecurity_isRefused(String name, String value, String rule) {
    assertThatThrownBy(() -> SecurityArguments.settings(Map.of(name, value)))
        .hasMessageContainingAll(name, rule);
  }
}
