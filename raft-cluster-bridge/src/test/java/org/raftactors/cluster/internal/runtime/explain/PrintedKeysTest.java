package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.support.monitoring.LogText;

/** A finding never offers a part of a key as the key. */
class PrintedKeysTest {

  private final Findings findings = new Findings();

  @Test
  void longKey_isWholeInTheCommand() {
    Finding finding = suspend(" ".repeat(1024));

    assertThat(finding.text()).startsWith("The key that begins with $'").endsWith("too long.");
    assertThat(finding.remedy()).contains("--key " + LogText.key(" ".repeat(1024)) + "`");
  }

  @Test
  void cutKey_isInNoCommand() {
    assertThat(suspend("k".repeat(1024) + "...").remedy())
        .contains("`resume-key 1 --key KEY`")
        .doesNotContain("kk");
  }

  @Test
  void longText_isCutBeforeItsKey() {
    findings
        .warning(Code.PROJECTION_BEHIND, "It fails for " + LogText.key(" ".repeat(600)))
        .report("");

    assertThat(findings.list().get(0).text()).isEqualTo("It fails for ...");
  }

  private Finding suspend(String key) {
    new MessageRules(new NodeId("n1"), findings)
        .suspended(new NodeFacts.SuspendedKey(new PartitionId(1), key, "Pay", Optional.empty(), 1));
    return findings.list().get(0);
  }
}
