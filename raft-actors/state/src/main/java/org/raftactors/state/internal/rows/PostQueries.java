package org.raftactors.state.internal.rows;

import static org.raftactors.state.internal.rows.Section.RECEIVED;
import static org.raftactors.state.internal.rows.Section.SENT;
import static org.raftactors.state.internal.rows.Section.STALLED;
import static org.raftactors.state.internal.rows.Section.WAITING;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.internal.commands.calls.CallPage;
import org.raftactors.internal.commands.post.Post.Page;
import org.raftactors.internal.commands.post.Post.Stall;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/** Answers what relays and operators ask a {@link RowsPost}. Each answer has a bounded size. */
final class PostQueries {

  private PostQueries() {}

  static List<Letter> answer(Call call, Packet query, Forgetting forgetting) {
    LetterRows rows = new LetterRows(call);
    List<Letter> asked = query.letters();
    Letter after = asked.isEmpty() ? null : asked.get(0);
    return switch (query.kind()) {
      case LIST_SENT -> list(rows, SENT, after);
      case LIST_RECEIVED -> list(rows, RECEIVED, after);
      case LIST_STALLED -> list(rows, STALLED, after);
      case MARKS ->
          asked.stream()
              .map(each -> forgetting.received(rows, owned(call, each.to(), each)))
              .toList();
      case STALLS ->
          asked.stream().map(each -> rows.mark(STALLED, owned(call, each.from(), each))).toList();
      case LAST_SENT ->
          asked.stream()
              .map(each -> Forgetting.lastSent(rows, owned(call, each.from(), each)))
              .toList();
      case NEXT -> nextOfEach(rows, asked);
      case ROW_PAGE ->
          call.access.get(new RowScan(call, RowPage.Query.of(asked))::read).asLetters();
      case SUSPENSION -> {
        String key = owned(call, asked.get(0).from(), asked.get(0)).from();
        yield SuspendedRows.find(call, key).map(Suspension::asLetter).stream().toList();
      }
      case ROWS -> {
        Letter key = owned(call, asked.get(0).from(), asked.get(0));
        yield call.access.get(() -> KeyPage.read(call, key));
      }
      case CALLS -> calls(call, asked.get(0)).asLetters();
      default -> throw new IllegalArgumentException(query.kind() + " is no query");
    };
  }

  private static CallPage calls(Call call, Letter query) {
    return query.body().length == 0
        ? CallScan.find(call, owned(call, query.from(), query).from(), query.to())
        : new CallScan(call, CallPage.Query.of(query)).read();
  }

  private static Letter owned(Call call, String key, Letter letter) {
    if (!call.owns(key)) {
      throw new KeyNotOwnedException(key);
    }
    return letter;
  }

  private static List<Letter> list(LetterRows rows, Section section, @Nullable Letter after) {
    Filling page = new Filling(Integer.MAX_VALUE, Letter.MAX_WEIGHT);
    rows.visit(section, after, page::add);
    return page.letters;
  }

  /** Only the first letter keeps its command, which bounds the size of the answer. */
  private static List<Letter> nextOfEach(LetterRows rows, List<Letter> marks) {
    List<Letter> next = new ArrayList<>();
    for (Letter mark : marks) {
      Letter letter = next(rows, owned(rows.call(), mark.from(), mark));
      next.add(next.isEmpty() ? letter : letter.mark());
    }
    return next;
  }

  /**
   * Finds the first letter that a target with this mark lacks. If the sender was restored to an
   * earlier time, the letters from before that time are not later than the mark, and the letters
   * that use its numbers again are later. A letter with the mark's own number has another hash.
   */
  private static Letter next(LetterRows rows, Letter mark) {
    Letter[] next = {rows.mark(SENT, mark).unsent()};
    if (!next[0].follows(mark)) {
      Letter following = rows.get(WAITING, mark.unsent());
      if (following != null && following.follows(mark)) {
        return following;
      }
      rows.visit(
          WAITING,
          mark.none(),
          letter -> {
            boolean ofPair = letter.pair().equals(mark.pair());
            boolean seen = letter.number() < mark.number() && letter.sentAt() <= mark.sentAt();
            next[0] = ofPair && !seen ? letter : next[0];
            return ofPair && seen;
          });
    }
    return next[0];
  }

  /**
   * Returns the letters that follow a target's mark, or null if none does or they are too heavy.
   */
  static @Nullable List<Letter> after(LetterRows rows, Letter mark, long weight) {
    List<Letter> letters = new ArrayList<>(0);
    long room = weight;
    for (Letter next = rows.mark(SENT, mark).unsent(); !next.follows(mark); ) {
      next = room > 0 ? rows.get(WAITING, next.before()) : null;
      if (next == null) {
        return null;
      }
      room -= next.weight();
      letters.add(next);
    }
    return letters.reversed();
  }

  static List<Stall> stalls(LetterRows rows, @Nullable Letter after, int limit, long weight) {
    Filling page = new Filling(limit, weight);
    rows.visit(
        STALLED,
        after,
        mark -> {
          Letter first = rows.waiting(mark);
          return page.add(first != null ? first : mark.before().unsent());
        });
    return page.letters.stream()
        .map(
            first ->
                new Stall(
                    first,
                    first.hash() == 0 ? "" : classOf(rows.call(), first.body()),
                    rows.mark(SENT, first).number() - first.number() + 1))
        .toList();
  }

  private static String classOf(Call call, byte[] command) {
    try {
      return CodecCalls.decode(call.post.commands.host().commands(), command).getClass().getName();
    } catch (VirtualMachineError fatal) {
      throw fatal;
    } catch (Throwable unreadable) {
      return ""; // The target reports that, and the name only decides on the order of retries.
    }
  }

  /** Finds some of the waiting letters that are wanted. */
  static Page scan(
      LetterRows rows, Predicate<Letter> wanted, @Nullable Letter after, int limit, long weight) {
    Filling page = new Filling(limit, weight);
    rows.visit(
        WAITING, after, letter -> wanted.test(letter) ? page.add(letter) : page.pass(letter));
    return new Page(page.letters, page.isFull ? page.last : null);
  }

  /** A page that is being filled. It takes at least one letter. */
  private static final class Filling {
    final List<Letter> letters = new ArrayList<>();
    @Nullable Letter last;
    boolean isFull;
    private final int limit;
    private long room;
    private long passed;

    Filling(int limit, long weight) {
      this.limit = limit;
      this.room = weight;
    }

    boolean add(Letter letter) {
      room -= letter.weight();
      isFull = !letters.isEmpty() && (room < 0 || letters.size() == limit);
      if (!isFull) {
        letters.add(letter);
        last = letter.mark();
      }
      return !isFull;
    }

    boolean pass(Letter letter) {
      last = letter.mark();
      passed += 1 + letter.body().length / 1024;
      isFull = passed >= RowsPost.MOST_SCANNED.get();
      return !isFull;
    }
  }
}
