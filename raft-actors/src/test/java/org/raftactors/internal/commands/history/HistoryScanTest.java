package org.raftactors.internal.commands.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.history.HistoryPage.End;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.FailureCause;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;

/** A command is a text that begins with its key and a colon. All keys share one position. */
class HistoryScanTest {

  private static final long POSITION = 7;
  private static final Id ANN = new Id(1, 1);

  private final List<LogEntry> log = new ArrayList<>();
  private final ExactlyOnceTable table = new ExactlyOnceTable(1, 1 << 20);
  private final List<HistoryPage> pages = new ArrayList<>();
  private Codec<String> codec =
      new KeyedCodec<>(PlainCodecs.TEXT, text -> text.substring(0, text.indexOf(':')));
  private long mostRead;

  @Test
  void pages_haveEachCommandOnce_whenEntriesDifferInSize() {
    List<String> expected = new ArrayList<>();
    Payload large = Payload.of(bytes("bob:" + "x".repeat(700_000)));
    for (int i = 0; i < 900; i++) {
      add(EntryKind.COMMAND, i % 300 < 40 ? large : Payload.of(bytes("bob:" + i)));
      List<String> batch =
          IntStream.range(0, i == 450 ? 130 : i % 100 / 99).mapToObj(n -> "ann:" + n).toList();
      if (!batch.isEmpty()) {
        Body body = Body.listOf(batch.stream().map(it -> Command.of(bytes(it))).toList());
        add(EntryKind.HOSTED, Payload.of(new ExactlyOnceEntry.Plain(POSITION, body).encode()));
        batch.forEach(it -> expected.add(0, "APPLIED " + it));
      }
    }

    assertThat(history()).isEqualTo(expected);
    assertThat(pages).allMatch(page -> page.events().size() <= 50);
  }

  @Test
  void page_ends_whenItHasReadItsBytes() {
    add(EntryKind.COMMAND, Payload.of(bytes("ann:first")));
    Payload large = Payload.of(new ExactlyOnceEntry.Plain(8, body("x".repeat(2 << 20))).encode());
    IntStream.range(0, 100).forEach(i -> add(EntryKind.HOSTED, large));

    assertThat(history()).containsExactly("APPLIED ann:first");
    assertThat(mostRead).isBetween(60L << 20, 68L << 20);
    assertThat(pages.get(0).fromMillis()).isEqualTo(pages.get(1).untilMillis() + 1);
  }

  @Test
  void retriesAndKeysOfTheSamePosition_areLeftOut() {
    for (Id owner : List.of(ANN, ANN, new Id(2, 2))) {
      var once = new ExactlyOnceEntry.Once(POSITION, new Id(5, 5), 0, 60_000, body("unreadable"));
      table.replay(add(EntryKind.HOSTED, Payload.of(Envelope.encode(once, owner, false))));
    }
    record(new ExactlyOnceEntry.Plain(POSITION, body("bob:secret")), done("bob"));
    record(new ExactlyOnceEntry.Plain(POSITION, body("unreadable secret")), done("bob"));
    record(new ExactlyOnceEntry.Plain(POSITION, body("ann:put off")), Verdict.Empty.NOT_RUN);

    assertThat(history()).containsExactly("APPLIED unreadable");
  }

  @Test
  void commandOfSeveralKeys_showsOnlyTheRowsOfThisKey() {
    record(new ExactlyOnceEntry.Plain(0, body("bob:secret")), done("bob", "ann"));
    record(new ExactlyOnceEntry.Plain(0, body("ann:both")), done("bob", "ann"));

    assertThat(history()).containsExactly("APPLIED ann:both ok of ann", "APPLIED of ann");
    assertThat(pages.get(0).events().get(0).omitted()).isEqualTo(1);
  }

  @Test
  void codecsWithoutKeys_leaveOnlyCommandsWithoutChangesUnknown() {
    codec = PlainCodecs.TEXT;
    record(new ExactlyOnceEntry.Plain(0, body("put")), done("ann"));
    record(new ExactlyOnceEntry.Plain(0, body("other")), done("bob"));
    record(new ExactlyOnceEntry.Plain(0, body("throw")), failed(0));

    assertThat(history()).containsExactly("APPLIED put ok of ann");
    assertThat(pages.get(0).keyless()).isEqualTo(1);
  }

  @Test
  void commandOfSeveralKeys_isNotCalledForeign_ifTheCodecsNameNoKeys() {
    codec = PlainCodecs.TEXT;
    record(new ExactlyOnceEntry.Plain(0, body("plain")), done("ann", "bob"));
    record(new ExactlyOnceEntry.Plain(POSITION, body("in order")), done("ann", "bob"));
    record(new ExactlyOnceEntry.Plain(POSITION + 1, body("for bob")), done("ann", "bob"));

    assertThat(history())
        .containsExactly("APPLIED of ann", "APPLIED in order ok of ann", "APPLIED plain ok of ann");
  }

  @Test
  void droppedMessage_isShownOnce_whileOtherRepairsAreNot() {
    Letter first = Letter.none("bob", "ann").followedBy(1, bytes("ann:bad"));
    Letter second = first.followedBy(2, bytes("ann:reused"));
    Letter foreign = Letter.none("ann", "cid").followedBy(1, bytes("cid:bad"));
    for (Letter wanted :
        List.of(
            first.dropped(),
            first.dropped(),
            foreign.dropped(),
            second.before(),
            second.followedBy(3, bytes("ann:later")).noting(second))) {
      Body reset = Body.carrying(Packet.Kind.RESET, List.of(wanted.none(), wanted));
      add(EntryKind.HOSTED, Payload.of(new ExactlyOnceEntry.Plain(POSITION, reset).encode()));
    }

    assertThat(history()).containsExactly("DROPPED", "DROPPED");
    assertThat(pages.get(0).events()).extracting(KeyEvent::number).containsExactly(2L, 1L);
  }

  @Test
  void failingDelivery_countsTheAttemptsOfOneMessage() {
    List<Letter> letters =
        List.of(
            Letter.none("bob", "ann").followedBy(1, bytes("ann:innocent")),
            Letter.none("cid", "ann").followedBy(1, bytes("ann:bad")));
    var delivery =
        new ExactlyOnceEntry.Plain(POSITION, Body.carrying(Packet.Kind.DELIVER, letters));
    record(delivery, new Verdict.Failed(1, new Failure.TooSlow()));
    record(delivery, failed(1));
    record(delivery, failed(1));

    assertThat(history()).containsExactly("FAILED ann:bad");
    assertThat(pages.get(0).events().get(0).attempts()).isEqualTo(2);
  }

  @Test
  void deliveryThatWasTooLargeAsAWhole_isNoFailure() {
    List<Letter> letters =
        List.of(
            Letter.none("bob", "ann").followedBy(1, bytes("ann:large")),
            Letter.none("cid", "ann").followedBy(1, bytes("ann:larger")));
    var tooLarge =
        new Failure.Caused(
            FailureCause.COMMAND_FAILED, Changes.OutcomeTooLargeException.STORED_NAME);
    record(
        new ExactlyOnceEntry.Plain(POSITION, Body.carrying(Packet.Kind.DELIVER, letters)),
        new Verdict.Failed(1, tooLarge));

    assertThat(history()).isEmpty();
  }

  @Test
  void answersToOneCall_showOnlyTheFirst() {
    for (String answer : List.of("ann:first", "ann:second")) {
      List<Letter> outcomes =
          List.of(
              CallOutcome.letter("ann", "id", bytes(answer)),
              CallOutcome.letter("bob", "other", bytes("bob:secret")));
      var request = new ExactlyOnceEntry.Plain(POSITION, CallOutcome.carrying(outcomes));
      add(EntryKind.HOSTED, Payload.of(request.encode()));
    }

    assertThat(history()).containsExactly("ANSWERED ann:first");
  }

  @Test
  void tracedMessagesCallsAndOutcomes_areShownWithoutTheirTraces() {
    Trace trace = new Trace(-1, 2, 3, (byte) 1);
    Changes changes = new Changes(true);
    changes.add(Changes.Kind.SEND, bytes("ann"), bytes("bob"), bytes("bob:bill"));
    byte[] call = CallValue.of(1, bytes("charge"), bytes("card"));
    changes.add(Changes.Kind.CALL, bytes("ann"), bytes("id"), call);
    Verdict.Run run = new Verdict.Run(bytes("ok"), changes.endCommand(trace));
    record(new ExactlyOnceEntry.Plain(POSITION, body("ann:order")), new Verdict.Done(List.of(run)));
    Letter outcome = CallOutcome.letter("ann", "id", bytes("ann:paid")).traced(trace);
    var request = new ExactlyOnceEntry.Plain(POSITION, CallOutcome.carrying(List.of(outcome)));
    add(EntryKind.HOSTED, Payload.of(request.encode()));

    assertThat(Changes.traceOf(run.changes())).isEqualTo(trace);
    assertThat(history())
        .containsExactly("ANSWERED ann:paid", "APPLIED ann:order ok bob:bill card");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static Body body(String command) {
    return Body.of(Command.of(bytes(command)));
  }

  private static Verdict failed(int place) {
    return new Verdict.Failed(place, new Failure.Caused(FailureCause.COMMAND_FAILED, "a.Bug"));
  }

  private static Verdict done(String... keys) {
    Changes changes = new Changes();
    for (String key : keys) {
      changes.add(Changes.Kind.PUT, bytes(key), bytes("row"), bytes("of " + key));
    }
    return new Verdict.Done(List.of(new Verdict.Run(bytes("ok"), changes.endCommand())));
  }

  private void record(ExactlyOnceEntry request, Verdict verdict) {
    Recorded record = new Recorded(verdict, 0, 0, 0, Recorded.NO_ID);
    add(EntryKind.HOSTED, record.around(Payload.of(request.encode())));
  }

  private LogEntry add(EntryKind kind, Payload payload) {
    log.add(new LogEntry(log.size() + 1, 1, log.size() + 1, kind, payload));
    return log.get(log.size() - 1);
  }

  /** Reads all pages, and returns the outcome and the values of each event. */
  private List<String> history() {
    HistoryPage page = page(0, 0);
    while (page.end() == End.PAGE) {
      page = page(page.index(), page.place());
    }
    List<String> lines = new ArrayList<>();
    for (KeyEvent event : pages.stream().flatMap(it -> it.events().stream()).toList()) {
      StringBuilder line = new StringBuilder(event.ending().outcome().name());
      event.items().forEach(item -> line.append(' ').append(new String(item.body(), UTF_8)));
      lines.add(line.toString());
    }
    return lines;
  }

  @SuppressWarnings("NullAway") // A scan sends no answer.
  private HistoryPage page(long index, int place) {
    var asked = new ReadHistory("ann", POSITION, ANN, List.of(), index, place, null);
    HistoryScan scan = new HistoryScan(asked, codec, index == 0 ? log.size() : index, false);
    HistoryPage page = null;
    for (long read = 0; page == null; ) {
      List<LogEntry> found = new ArrayList<>();
      long bytes = 0;
      for (LogEntry entry : log.subList((int) Math.max(0, scan.first() - 1), (int) scan.last())) {
        bytes += entry.sizeBytes();
        if (bytes > HistoryScan.READ_BYTES && !found.isEmpty()) {
          break;
        }
        found.add(entry);
        read += entry.sizeBytes();
      }
      mostRead = Math.max(mostRead, read);
      scan.take(found, table.skipped());
      page = scan.page(scan.last() == 0 ? End.START : null, false);
    }
    pages.add(page);
    return page;
  }
}
