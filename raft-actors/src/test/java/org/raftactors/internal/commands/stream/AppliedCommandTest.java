package org.raftactors.internal.commands.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.Applied;
import org.raftactors.Committed;
import org.raftactors.Token;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;

class AppliedCommandTest {

  private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

  private static String idOf(String token, Instant time, int place) {
    return new FollowedCommand(Token.parse(token), place, time, new byte[0], Optional.empty(), null)
        .withOutcome(TEXT, TEXT)
        .id();
  }

  @Test
  void id_staysTheSame_inEveryRelease() {
    var entry = new Committed<>(Token.parse("3.1.7.1042"), TIME, List.of(1, 2, 3), List.of());

    assertThat(idOf("3.1.7.1042", TIME, 2))
        .isEqualTo("9b36f3e8-6e4f-8bec-84c6-fb94b652db04")
        .isEqualTo(entry.idOf(2));
    assertThatThrownBy(() -> entry.idOf(3)).isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void id_differs_forEachPlaceAndForAPositionThatARestoreUsesAgain() {
    assertThat(
            List.of(
                idOf("3.1.7.1042", TIME, 0),
                idOf("3.1.7.1042", TIME, 1),
                idOf("3.1.7.1043", TIME, 0),
                idOf("3.1.8.1042", TIME, 0),
                idOf("4.1.7.1042", TIME, 0),
                idOf("3.1.7.1042", TIME.plusMillis(1), 0)))
        .doesNotHaveDuplicates();
  }

  @Test
  void changes_loseOnlyTheirCalls_onTheWayToAReader() {
    Changes all = new Changes();
    Changes others = new Changes();
    for (int length : new int[] {0, 1, 200, 20_000}) {
      all.add(Changes.Kind.PUT, new byte[] {'k'}, new byte[length], new byte[] {7});
      others.add(Changes.Kind.PUT, new byte[] {'k'}, new byte[length], new byte[] {7});
      all.add(Changes.Kind.CALL, new byte[] {'k'}, new byte[36], new byte[length]);
    }
    all.add(Changes.Kind.DELETE, new byte[] {'j'}, new byte[1], new byte[0]);
    others.add(Changes.Kind.DELETE, new byte[] {'j'}, new byte[1], new byte[0]);
    byte[] expected = others.endCommand();
    var verdict = new Verdict.Done(List.of(new Verdict.Run(null, all.endCommand())));
    var request = new ExactlyOnceEntry.Plain(0, Body.of(Command.of(new byte[1])));
    Payload record =
        new Recorded(verdict, 0, 0, 0, Recorded.NO_ID).around(Payload.of(request.encode()));

    var sent = FollowedOutcomes.of(new LogEntry(1, 1, 0, EntryKind.HOSTED, record));

    assertThat(sent.runs()).map(Verdict.Run::changes).containsExactly(expected);
  }

  @Test
  void directMessage_reachesAReader_inTheFormOfTheLastRelease() {
    Changes changes = new Changes();
    changes.add(Changes.Kind.SEND, new byte[] {'a'}, new byte[] {'b'}, new byte[] {7});
    byte[] plain = changes.endCommand();
    byte[] marked = plain.clone();
    Changes.markAsDirect(marked, Changes.laterOf(marked).getFirst());
    var credit = new Verdict.Run(null, new byte[0]);
    var direct = new Verdict.Direct(Letter.direct("a", "b", new byte[] {7}), "", credit);
    var verdict = new Verdict.Done(List.of(new Verdict.Run(null, marked)), List.of(direct));
    var request = new ExactlyOnceEntry.Plain(0, Body.of(Command.of(new byte[1])));
    Payload record =
        new Recorded(verdict, 0, 0, 0, Recorded.NO_ID).around(Payload.of(request.encode()));

    var sent = FollowedOutcomes.of(new LogEntry(1, 1, 0, EntryKind.HOSTED, record));

    assertThat(sent.verdict()[0]).isEqualTo((byte) 2);
    assertThat(sent.senders()).containsExactly(null, "a");
    assertThat(sent.runs()).map(Verdict.Run::changes).containsExactly(plain, new byte[0]);
  }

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
                Token.parse("1.1.1.1"), 0, Instant.EPOCH, unreadable, Optional.empty(), run)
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
