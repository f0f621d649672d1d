package org.raftactors.cluster.internal.runtime.post;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.KeyRange;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.format.FormatLevel;

/** Examines and repairs the pairs of one application, while its relays go on. Keeps nothing. */
record Pairs(NodeCarrier carrier, long heaviestQuery) {

  /** A search ends when it has found this many pairs. */
  static final int MOST_FOUND = 10_000;

  /** Runs a step for each item, one after the other. */
  static <T> CompletionStage<?> inTurn(Iterable<T> items, Function<T, CompletionStage<?>> step) {
    CompletionStage<?> last = completedStage(items);
    for (T item : items) {
      last = last.thenCompose(done -> step.apply(item));
    }
    return last;
  }

  /** Gives the misfits among the pairs of some lists. */
  CompletionStage<List<Letter>> find(List<MappedPartition> partitions, Kind... lists) {
    Map<List<String>, Letter> found = new LinkedHashMap<>();
    return inTurn(
            partitions, each -> inTurn(List.of(lists), list -> find(each, list, List.of(), found)))
        .thenApply(done -> List.copyOf(found.values()));
  }

  private CompletionStage<Boolean> find(
      MappedPartition partition, Kind list, List<Letter> after, Map<List<String>, Letter> found) {
    return carrier
        .read(carrier.routes().map().partition(partition.id()), new Packet(list, after))
        .thenCompose(
            page ->
                (page.isEmpty() || found.size() >= MOST_FOUND)
                    ? completedStage(true)
                    : misfits(page)
                        .thenCompose(
                            pairs -> {
                              found.putAll(byPair(pairs));
                              return find(
                                  partition, list, List.of(page.get(page.size() - 1)), found);
                            }));
  }

  private static Map<List<String>, Letter> byPair(Collection<Letter> letters) {
    Map<List<String>, Letter> byPair = new LinkedHashMap<>();
    letters.forEach(letter -> byPair.put(letter.pair(), letter));
    return byPair;
  }

  /**
   * Gives the marks of the targets that no letter of their senders follows. The marks are read
   * again afterwards, because a pair that has moved on meanwhile fits.
   */
  CompletionStage<List<Letter>> misfits(List<Letter> pairs) {
    return ask(Kind.MARKS, pairs)
        .thenCompose(marks -> keep(marks, Kind.NEXT, (mark, next) -> !fits(mark, next)))
        .thenCompose(marks -> keep(marks, Kind.MARKS, Pairs::hasStayed));
  }

  private static boolean fits(Letter mark, Letter next) {
    return next.follows(mark) || next.isTooOldFor(mark);
  }

  /** An absent mark changes with its partition's floor, which must not hide a misfit. */
  private static boolean hasStayed(Letter mark, Letter later) {
    return later.matches(mark)
        && (later.stage() == mark.stage()
            || (mark.isLive() && later.stage() == Letter.Stage.ABSENT));
  }

  /** Returns a mark for which a sender names the letter that it has yet to send. */
  private static Letter beyondAll(Letter pair) {
    return new Letter(pair.from(), pair.to(), Long.MAX_VALUE - 1, Long.MAX_VALUE, 0, 0);
  }

  /** Tells whether only an operator can know if the target has had a waiting letter before. */
  private boolean isInDoubt(Letter mark, Letter next) {
    return mayForget(mark) && next.mayBeForgottenBy(mark) && !carrier.mayReopen(next, mark);
  }

  private boolean mayForget(Letter mark) {
    return !mark.isLive() || carrier.outbox() == null;
  }

  private CompletionStage<List<Letter>> keep(
      List<Letter> marks, Kind query, BiPredicate<Letter, Letter> test) {
    return ask(query, marks)
        .thenApply(Pairs::byPair)
        .thenApply(
            answers ->
                marks.stream()
                    .filter(mark -> test.test(mark, requireNonNull(answers.get(mark.pair()))))
                    .toList());
  }

  /** Asks all partitions at once, but for one page of letters at a time. */
  private CompletionStage<List<Letter>> ask(Kind query, List<Letter> letters) {
    Function<Letter, String> key = query == Kind.MARKS ? Letter::to : Letter::from;
    Map<KeyRange, List<Letter>> groups = new LinkedHashMap<>();
    int count = 0;
    for (long room = heaviestQuery; count < letters.size(); count++) {
      Letter each = letters.get(count);
      room -= each.weight();
      if (room < 0 && count > 0) {
        break;
      }
      groups.computeIfAbsent(carrier.rangeOf(key.apply(each)), any -> new ArrayList<>()).add(each);
    }
    CompletionStage<List<Letter>> all = completedStage(List.of());
    for (List<Letter> group : groups.values()) {
      all =
          all.thenCombine(
              carrier.read(key.apply(group.get(0)), new Packet(query, group)), Pairs::both);
    }
    List<Letter> rest = letters.subList(count, letters.size());
    return rest.isEmpty()
        ? all
        : all.thenCompose(first -> ask(query, rest).thenApply(others -> both(first, others)));
  }

  private static List<Letter> both(List<Letter> first, List<Letter> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Reads the numbers of the stalled pairs, and of the suspects that still do not fit. */
  CompletionStage<List<StalledPair>> describe(
      List<Letter> stalled, List<Letter> suspects, Function<byte[], String> commands) {
    List<StalledPair> all = new ArrayList<>();
    return misfits(List.copyOf(byPair(both(stalled, suspects)).values()))
        .thenApply(Pairs::byPair)
        .thenCompose(
            misfits ->
                inTurn(
                    byPair(both(stalled, List.copyOf(misfits.values()))).values(),
                    each ->
                        describe(each, !misfits.containsKey(each.pair()), commands)
                            .thenAccept(all::add)))
        .thenApply(done -> all);
  }

  private CompletionStage<StalledPair> describe(
      Letter found, boolean refused, Function<byte[], String> commands) {
    Letter last = beyondAll(found);
    Packet numbers =
        new Packet(Kind.NEXT, List.of(refused ? found.before() : found, found.none(), last));
    return ask(Kind.MARKS, List.of(found))
        .thenCombine(
            carrier.read(found.from(), numbers),
            (marks, next) ->
                new StalledPair(
                    requireNonNull(carrier.ownerOf(found.from())).id(),
                    found.from(),
                    found.to(),
                    refused && !isInDoubt(marks.get(0), next.get(1)),
                    next.get(2).number() - 1,
                    next.get(1).number() - 1,
                    marks.get(0).numberBeside(next.get(1)),
                    next.get(0).number(),
                    Optional.of(next.get(0))
                        .filter(each -> each.hash() != 0 && carrier.outbox() == null)
                        .filter(each -> !each.matches(marks.get(0)))
                        .filter(each -> !marks.get(0).matches(marks.get(0).noting(each)))
                        .filter(
                            each ->
                                !refused || each.number() > marks.get(0).numberBeside(next.get(1)))
                        .map(each -> commands.apply(each.body()))));
  }

  /**
   * What the two keys know of their pair.
   *
   * @param mark the target's mark
   * @param next the first letter that the target lacks
   * @param stalledAt the number of the first letter that the sender holds back, or 0
   */
  private record Standing(Letter mark, Letter next, long stalledAt) {
    long received() {
      return mark.numberBeside(next);
    }

    /** Tells whether the target is past the stall, as it is after an interrupted drop. */
    boolean hasPassedTheStall() {
      return stalledAt > 0 && stalledAt <= received() && next.follows(mark);
    }

    /** Tells whether the sender has yet to delete a letter whose drop the target has noted. */
    boolean nextIsDropped() {
      return mark.matches(mark.noting(next));
    }

    /** Tells whether a waiting letter has a number that the target has received before. */
    boolean reusesNumber() {
      return next.hash() != 0 && next.number() <= mark.number() && !next.follows(mark);
    }
  }

  /** The relay itself delivers an old first letter that is not in doubt. */
  private boolean needsOperator(Standing now) {
    boolean reopens = now.next.isTooOldFor(now.mark) && carrier.mayReopen(now.next, now.mark);
    return now.stalledAt > 0 || !(now.next.follows(now.mark) || reopens);
  }

  /** A state machine that cannot have letters answers with none. */
  private CompletionStage<Standing> standing(StalledPair pair) {
    Letter none = Letter.none(pair.from(), pair.to());
    List<Letter> asked = List.of(none);
    return ask(Kind.MARKS, asked)
        .thenCompose(
            marks ->
                ask(Kind.NEXT, marks)
                    .thenCombine(
                        ask(Kind.STALLS, asked),
                        (next, stalls) ->
                            new Standing(
                                marks.isEmpty() ? none : marks.get(0),
                                next.isEmpty() ? none.unsent() : next.get(0),
                                stalls.isEmpty() ? 0 : stalls.get(0).number())));
  }

  /**
   * Lets a pair go on with its next letter. Gives false if the pair needs no operator. Programs,
   * routes and the command line all pass here, so this is the only check of letters in doubt.
   *
   * @param confirmed the highest number that is delivered even if the target may have its effect
   */
  CompletionStage<Boolean> redeliver(StalledPair pair, long confirmed) {
    return standing(pair)
        .thenCompose(
            now -> {
              if (!needsOperator(now)) {
                return completedStage(false);
              } else if (now.nextIsDropped()) {
                return resume(now.next)
                    .thenCompose(done -> redeliver(pair, confirmed))
                    .thenApply(any -> true);
              }
              return refuseDoubt(now, confirmed)
                  .thenCompose(sure -> move(now.mark, now.next, () -> redeliver(pair, confirmed)));
            });
  }

  /** A repair releases all waiting letters, so each that is in doubt must be confirmed. */
  private CompletionStage<?> refuseDoubt(Standing now, long confirmed) {
    if (now.reusesNumber()) {
      return lastSent(now.next)
          .thenAccept(
              sent -> {
                if (Math.min(sent, now.mark.number()) > confirmed) {
                  throw inDoubt(
                      "message %s waits, but the target counts %s messages as received. It may have"
                          .formatted(
                              Math.max(now.next.number(), confirmed + 1), now.mark.number()));
                }
              });
    } else if (isInDoubt(now.mark, now.next) && confirmed < Long.MAX_VALUE - 1) {
      return firstAbove(confirmed, now.next)
          .thenAccept(
              first -> {
                if (isInDoubt(now.mark, first)) {
                  throw inDoubt(
                      "message %s is so old that the target may have".formatted(first.number()));
                }
              });
    }
    return completedStage(now);
  }

  /** Gives the first waiting letter above a number, or else the letter that is yet to be sent. */
  private CompletionStage<Letter> firstAbove(long number, Letter next) {
    if (next.number() > number) {
      return completedStage(next);
    }
    Letter above = new Letter(next.from(), next.to(), number + 1, Long.MAX_VALUE, 0, 0);
    return ask(Kind.NEXT, List.of(above)).thenApply(found -> found.get(0));
  }

  private static IllegalArgumentException inDoubt(String beginning) {
    return new IllegalArgumentException(
        beginning
            + " got its effect before a restore or a recovery, and would then apply it twice. List"
            + " the pair again. Then drop its next message with drop-message, or confirm its"
            + " waiting messages with redeliver --reused (in Java, dropMessage and redeliverOld)");
  }

  private CompletionStage<Long> lastSent(Letter pair) {
    return ask(Kind.NEXT, List.of(beyondAll(pair))).thenApply(unsent -> unsent.get(0).number() - 1);
  }

  /**
   * Drops a letter, or finishes its drop. The target notes the drop before the sender deletes the
   * letter, so a retry finds out what has happened.
   *
   * @return false if the letter is not known to be dropped
   */
  CompletionStage<Boolean> drop(StalledPair pair) {
    return standing(pair)
        .thenCompose(
            now -> {
              boolean isNoted = pair.next() > 0 && now.mark.notedDrop() == pair.next();
              if (isNoted && now.nextIsDropped()) {
                return resume(now.next);
              } else if (isNoted && now.next.number() > pair.next()) {
                // An outbox hides the letter of a mark, although its sender may still have it.
                boolean mayWait = carrier.outbox() != null && now.mark.number() == pair.next();
                return mayWait ? resume(now.mark) : completedStage(true);
              } else if (!needsOperator(now)
                  || now.hasPassedTheStall()
                  || now.next.hash() == 0
                  || now.next.number() != pair.next()) {
                boolean earlier =
                    now.mark.isDropped() && now.received() == pair.next() && pair.next() > 0;
                return now.hasPassedTheStall() && (earlier || pair.next() == now.stalledAt)
                    ? resume(now.mark).thenApply(done -> earlier)
                    : completedStage(earlier);
              }
              return (isInDoubt(now.mark, now.next)
                      ? afterDropInDoubt(now.next)
                      : completedStage(afterDrop(now)))
                  .thenCompose(wanted -> reset(now.mark, wanted))
                  .thenCompose(done -> done ? resume(now.next.dropped()) : drop(pair));
            });
  }

  /** The target keeps a higher number, so that the operator also decides on the later letters. */
  private Letter afterDrop(Standing now) {
    if (!now.reusesNumber() || isLastMisfitOfAnOutbox(now)) {
      return carrier.outbox() != null ? now.next.noting(now.next) : now.next.dropped();
    }
    return now.mark.noting(now.next);
  }

  /**
   * The later letters may have arrived, too. So they count as reused, and wait for the operator.
   */
  private CompletionStage<Letter> afterDropInDoubt(Letter letter) {
    return lastSent(letter)
        .thenApply(
            sent ->
                sent <= letter.number()
                    ? letter.dropped()
                    : new Letter(letter.from(), letter.to(), sent, letter.sentAt() - 1, 0, 0)
                        .noting(letter));
  }

  /** The numbers of an outbox fit again after the drop of the last number that it has reused. */
  private boolean isLastMisfitOfAnOutbox(Standing now) {
    return carrier.outbox() != null && now.next.number() == now.mark.number();
  }

  /**
   * Holds back the letters that a pair sends from now on. Gives false if the pair has no mark at
   * its sender, and is no pair of two keys with rows that may lack a mark.
   */
  CompletionStage<Boolean> hold(StalledPair pair) {
    boolean mayBeDirect = carrier.routes().map().level() >= FormatLevel.NEWEST;
    Body hold =
        Body.carrying(
            mayBeDirect ? Kind.HOLD_DIRECT : Kind.HOLD_FORGOTTEN,
            List.of(Letter.none(pair.from(), pair.to())));
    return carrier.outbox() != null
        ? completedStage(false)
        : hasMarkOrTargetWithRows(pair)
            .thenCompose(
                isKnown ->
                    isKnown ? carrier.propose(pair.from(), hold) : completedStage(Post.MISFIT))
            .thenApply(verdict -> verdict == Post.DONE);
  }

  /** The sender's partition cannot tell a forgotten pair from a mistyped target. */
  private CompletionStage<Boolean> hasMarkOrTargetWithRows(StalledPair pair) {
    return ask(Kind.LAST_SENT, List.of(Letter.none(pair.from(), pair.to())))
        .thenCompose(
            sent ->
                sent.stream().anyMatch(mark -> mark.number() > 0)
                    ? completedStage(true)
                    : ask(Kind.LAST_SENT, List.of(Letter.none(pair.to(), pair.from())))
                        .thenApply(back -> back.stream().anyMatch(it -> it.body().length > 0)));
  }

  /**
   * Moves the target's mark, and then ends the stall. The mark moves only if it is still as it was
   * read, so a letter is either dropped or delivered.
   */
  private CompletionStage<Boolean> move(
      Letter mark, Letter next, Supplier<CompletionStage<Boolean>> again) {
    // A live mark 0 would also admit a late copy of a first letter that was forgotten.
    Letter wanted =
        mayForget(mark) && next.number() == 1 && next.hash() != 0 ? next.opening() : next.before();
    return next.follows(mark)
        ? resume(next.before())
        : reset(mark, wanted).thenCompose(done -> done ? resume(next.before()) : again.get());
  }

  private CompletionStage<Boolean> reset(Letter mark, Letter wanted) {
    return carrier
        .propose(mark.to(), Body.carrying(Kind.RESET, List.of(mark, wanted)))
        .thenApply(verdict -> verdict == Post.DONE);
  }

  private CompletionStage<Boolean> resume(Letter mark) {
    return carrier
        .propose(mark.from(), Body.carrying(Kind.RESUME, List.of(mark)))
        .thenApply(done -> true);
  }
}
