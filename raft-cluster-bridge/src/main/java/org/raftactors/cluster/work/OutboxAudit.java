package org.raftactors.cluster.work;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.work.OutboxFormat.Bytes;
import org.raftactors.cluster.work.OutboxFormat.Pair;
import org.raftactors.cluster.work.OutboxFormat.Receipt;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.step.StepBound;

/**
 * Shows an outbox to the audit that also serves messages on disk. An outbox has no hash over all
 * letters of a pair, so this class judges whether a letter follows a mark, and makes up hashes that
 * say so.
 */
record OutboxAudit(Outbox<?, ?> outbox) {

  private static final StepBound MOST_PER_PAGE =
      new StepBound("pairs in a page of an audit", 256, 2);

  /** The hash of a waiting letter in an answer. The hashes of received letters are even. */
  private static final long WAITS = 1;

  /** The body of a repaired mark. It has arbitrary bytes, because a real message can be empty. */
  private static final Bytes NO_MESSAGE =
      new Bytes(HexFormat.of().parseHex("ff6c1be0935ad247c8710fa4e93d5b86"));

  /** Begins the body of a mark that notes a drop. The mark's two hashes follow. */
  private static final long NOTE = 0xff3d8a51c47e92b6L;

  private static final int NOTE_BYTES = 3 * Long.BYTES;

  List<Letter> query(Packet query) {
    List<Letter> asked = query.letters();
    return switch (query.kind()) {
      case LIST_SENT -> list(asked, false);
      case LIST_RECEIVED -> list(asked, true);
      case MARKS -> asked.stream().map(this::markOf).toList();
      case NEXT -> asked.stream().map(this::next).toList();
      default -> List.of();
    };
  }

  private List<Letter> list(List<Letter> after, boolean received) {
    Pair first = new Pair("", "");
    if (!after.isEmpty()) {
      Pair last = received ? pairOf(after.get(0)).reversed() : pairOf(after.get(0));
      first = new Pair(last.key(), last.other() + '\0');
    }
    List<Letter> page = new ArrayList<>();
    for (Pair each : outbox.pairsFrom(first, received, MOST_PER_PAGE.get())) {
      Pair pair = received ? each.reversed() : each;
      page.add(Letter.none(pair.key(), pair.other()));
    }
    return page;
  }

  private static Pair pairOf(Letter letter) {
    return new Pair(letter.from(), letter.to());
  }

  private static long hashOf(OutboxFormat.Letter letter) {
    return 2 * (31 * letter.sentAt() + letter.body().hashCode());
  }

  private Letter markOf(Letter pair) {
    Receipt last = outbox.receiptOf(pairOf(pair).reversed());
    OutboxFormat.Letter letter = last == null ? null : last.letter();
    if (letter == null) {
      return pair.none();
    }
    ByteBuffer body = ByteBuffer.wrap(letter.body().decode(PlainCodecs.BYTES));
    boolean notes = body.limit() == NOTE_BYTES && body.getLong() == NOTE;
    long previous = notes ? body.getLong() : 0;
    long hash = notes ? body.getLong() : hashOf(letter);
    return new Letter(pair.from(), pair.to(), letter.number(), letter.sentAt(), previous, hash);
  }

  private static Bytes bodyOf(Letter mark) {
    ByteBuffer note = ByteBuffer.allocate(NOTE_BYTES).putLong(NOTE);
    note.putLong(mark.previous()).putLong(mark.hash());
    return mark.notedDrop() > 0 ? new Bytes(note.array()) : NO_MESSAGE;
  }

  private boolean fits(Letter mark) {
    List<OutboxFormat.Letter> waiting = outbox.lettersOf(pairOf(mark));
    long settled = outbox.numbers(mark.from(), mark.to()).settled();
    return mark.number() == settled
        || (mark.number() == settled + 1
            && !waiting.isEmpty()
            && hashOf(waiting.get(0)) == mark.hash());
  }

  private Letter next(Letter mark) {
    boolean fits = fits(mark);
    long previous = fits ? mark.hash() : ~mark.hash();
    for (OutboxFormat.Letter each : outbox.lettersOf(pairOf(mark))) {
      if (each.number() > mark.number() || (!fits && each.sentAt() > mark.sentAt())) {
        return new Letter(mark.from(), mark.to(), each.number(), each.sentAt(), previous, WAITS);
      }
    }
    long sent = outbox.numbers(mark.from(), mark.to()).sent();
    return new Letter(mark.from(), mark.to(), sent + 1, mark.sentAt(), previous, 0);
  }

  /** Applies a step of a repair. Returns its letters, or none if it does not fit. */
  List<Letter> apply(ApplyContext context, Packet command) {
    List<Letter> letters = command.letters();
    if (command.kind() == Packet.Kind.RESET) {
      Letter wanted = letters.get(1);
      if (context.owns(wanted.to()) && markOf(wanted).matches(letters.get(0))) {
        outbox.resetReceived(
            new OutboxFormat.Letter(
                pairOf(wanted), wanted.number(), wanted.sentAt(), bodyOf(wanted)));
        return letters;
      }
    } else if (command.kind() == Packet.Kind.RESUME) {
      letters.stream()
          .filter(mark -> !fits(mark))
          .forEach(mark -> outbox.dropThrough(pairOf(mark), mark.number()));
      return letters;
    }
    return List.of();
  }
}
