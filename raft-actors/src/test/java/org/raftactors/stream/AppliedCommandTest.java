package org.raftactors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.Applied;
import org.raftactors.Token;
import org.raftactors.core.hosted.Verdict;
import org.raftactors.post.Changes;

class AppliedCommandTest {

  @Test
  void changes_showOnlyRows_whenTheRecordHasEveryKind() {
    Changes changes = new Changes();
    for (Changes.Kind kind : Changes.Kind.values()) {
      if (kind != Changes.Kind.KEY) {
        changes.add(kind, "clé".getBytes(UTF_8), new byte[] {'a'}, new byte[] {'b'});
      }
    }
    changes.add(Changes.Kind.DELETE_RANGE, new byte[] {'k'}, new byte[0], new byte[0]);
    byte[] unreadable = {(byte) 0xff};
    var run = new Verdict.Run(null, changes.endCommand());

    Applied<String, String> applied =
        new FollowedCommand(
                Token.parse("1.1.1.1"), Instant.EPOCH, unreadable, Optional.empty(), run)
            .withOutcome(TEXT, TEXT);

    assertThat(applied.changes())
        .map(
            Applied.Change::key,
            Applied.Change::name,
            row -> row.value(TEXT).orElse("deleted"),
            Applied.Change::isRange,
            row -> row.rangeEnd().map(end -> new String(end, UTF_8)).orElse("none"))
        .containsExactly(
            tuple("clé", "a", "b", false, "none"),
            tuple("clé", "a", "deleted", false, "none"),
            tuple("clé", "a", "deleted", true, "b"),
            tuple("k", "", "deleted", true, "none"));
    assertThat(applied.sent()).containsExactly(Map.entry("a", "b"));
    assertThat(applied.result()).isEmpty();
  }
}
