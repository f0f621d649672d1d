package org.raftactors.cluster.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostRuleTest {

  @ParameterizedTest
  @CsvSource({
    "App-0.Nodes.TEST., app-0.nodes.test",
    "10.0.0.1, 10.0.0.1",
    "[0:0:0:0:0:0:0:1], [::1]",
    "[2001:0DB8:0:0:1:0:0:0], [2001:db8:0:0:1::]",
    "[2001:db8:10:0:0:1:0:0], [2001:db8:10::1:0:0]",
    "[2001:db8::1:1:1:1:1], [2001:db8:0:1:1:1:1:1]",
    "[::ffff:10.0.0.1], 10.0.0.1"
  })
  void host_isTheSame_inItsUsualSpelling(String typed, String usual) {
    assertThat(HostRule.usual(typed)).isEqualTo(usual);
    assertThat(HostRule.spellings(typed)).startsWith(typed).contains(usual).doesNotHaveDuplicates();
    assertThatThrownBy(
            () -> Roster.parse("nodes", List.of("a@" + typed + ":1", "b@" + usual + ":1")))
        .hasMessageContaining("an address must not occur twice");
  }
}
