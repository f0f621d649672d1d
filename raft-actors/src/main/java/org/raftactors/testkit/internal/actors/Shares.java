package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;

/**
 * Judges the parts of a state that is split and merged. The share of a key range is what a fresh
 * instance makes of the commands of these keys alone.
 */
final class Shares<C, Q, R, M extends StateMachine<C, Q, R>> {

  /** The last thing that was done to a part, with the blame for too little and for too much. */
  enum Origin {
    PARENT("the parent", "split loses state that should stay", "split keeps state that has moved"),
    CHILD("the child", "split forgets state that should move", "split duplicates state that stays"),
    SURVIVOR("the survivor", "merge loses or changes state", "merge adds state of other keys"),
    RESTORED("a restored part", "the snapshot lacks state", "the snapshot has state of other keys"),
    RESTARTED("a restarted part", "the storage loses state", "the storage keeps deleted state"),
    IN_USE("a part", "an earlier split or merge has lost or shared state", "parts share state");

    private final String who;
    private final String tooLittle;
    private final String tooMuch;

    Origin(String who, String tooLittle, String tooMuch) {
      this.who = who;
      this.tooLittle = tooLittle;
      this.tooMuch = tooMuch;
    }
  }

  /** Bounds the search for a command that changes another key, which follows a violation. */
  private static final int MOST_ANSWERS = 100_000;

  private static final String CROSSING =
      "a command changes the state of another key, or a query reads it: the command %s of key"
          + " \"%s\" changes the answer to a query of key \"%s\". The two keys can be in different"
          + " partitions, so give state that changes together one key, or send the other key a"
          + " command with Rows.send or an outbox. The check then found: ";

  private static final String SECOND_KEY =
      "a request touches a second key: the %s %s of key \"%s\" touches the key \"%s\". A cluster"
          + " rejects the request if the two keys are in different partitions, so touch only the"
          + " state of the request's own key.";

  private record Keyed(String key, AppliedLog.Entry entry) {}

  private final Plan<C, Q, R, M> plan;
  private final Plan.Keys<C, Q> keys;
  private final Collection<Q> questions;
  private final States<C, Q, R, M> states;
  private final Findings findings;
  private final List<Keyed> applied = new ArrayList<>();

  Shares(
      Plan<C, Q, R, M> plan,
      Plan.Keys<C, Q> keys,
      Collection<Q> questions,
      States<C, Q, R, M> states,
      Findings findings) {
    this.plan = plan;
    this.keys = keys;
    this.questions = questions;
    this.states = states;
    this.findings = findings;
  }

  /** An empty instance over empty storage, which the caller closes. */
  M fresh() {
    return plan.machines().get().get();
  }

  /** Starts a storage for all parts, or returns null if the state machines have no such storage. */
  @Nullable OfflineStorage<C, Q, R> storage(RandomGenerator random) {
    var storages = plan.storages();
    return storages == null
        ? null
        : new OfflineStorage<>(storages.apply(random.nextLong()), plan.codecs());
  }

  String keyOf(AppliedLog.Entry entry) {
    if (entry.message() != null) {
      return entry.message().to();
    }
    byte[] bytes = entry.command();
    return keys.ofCommand().apply(plan.codecs().command().decode(bytes, 0, bytes.length));
  }

  /** Applies the next entry of the log at the part that owns its key. */
  void apply(StateMachine<C, Q, R> part, KeyRange range, AppliedLog.Entry entry) {
    Keyed command = new Keyed(keyOf(entry), entry);
    applied.add(command);
    String difference = difference(part, range, command);
    part.endBatch(entry.index());
    if (difference != null) {
      States.close(shareOf(range)); // the command itself may be to blame
      violated("a split or merge has lost or duplicated state that no query shows: " + difference);
    }
  }

  private @Nullable String difference(
      StateMachine<C, Q, R> machine, KeyRange range, Keyed command) {
    AppliedLog.Entry entry = command.entry();
    byte[] result = states.resultOf(machine, range::contains, entry);
    return Arrays.equals(result, entry.result())
        ? null
        : "the command %s of key \"%s\" at index %d has the result %s instead of %s"
            .formatted(
                ReadableBytes.text(entry.command()),
                command.key(),
                entry.index(),
                ReadableBytes.text(result),
                ReadableBytes.text(entry.result()));
  }

  private M shareOf(KeyRange range) {
    M share = fresh();
    share.onKeyRange(range);
    for (Keyed command : applied) {
      String difference = range.contains(command.key()) ? difference(share, range, command) : null;
      if (difference != null) {
        violated(
            "a result depends on the commands of other keys: without them, "
                + difference
                + ". ApplyContext.owns is false for those keys in a part");
      }
    }
    if (!applied.isEmpty()) {
      share.endBatch(applied.get(applied.size() - 1).entry().index());
    }
    return share;
  }

  /** Compares a part with its share, by all queries of the load and by the digest. */
  void check(StateMachine<C, Q, R> part, KeyRange range, Origin origin) {
    M share = shareOf(range);
    try {
      for (Q query : questions) {
        byte[] answer = answerOfPart(part, range, query);
        byte[] expected = states.answer(share, query);
        if (!Arrays.equals(answer, expected)) {
          String key = keys.ofQuery().apply(query);
          violated(
              "%s: %s answers the query %s of key \"%s\" with %s instead of %s"
                  .formatted(
                      range.contains(key) ? origin.tooLittle : origin.tooMuch,
                      origin.who,
                      ReadableBytes.text(plan.codecs().query().encode(query)),
                      key,
                      ReadableBytes.text(answer),
                      ReadableBytes.text(expected)));
        }
      }
      checkDigest(part, share, origin);
    } finally {
      States.close(share);
    }
  }

  /** A part may refuse only the queries that a cluster would send to another part. */
  private byte[] answerOfPart(StateMachine<C, Q, R> part, KeyRange range, Q query) {
    try {
      return plan.codecs().result().encode(part.query(query));
    } catch (KeyNotOwnedException e) {
      String key = keys.ofQuery().apply(query);
      if (range.contains(key) && !key.equals(e.key())) {
        String text = ReadableBytes.text(plan.codecs().query().encode(query));
        findings.violated(
            Checks.SPLITS_AND_MERGES, SECOND_KEY.formatted("query", text, key, e.key()));
      }
      return States.refusal(e);
    }
  }

  /** A child of another class has no digest before it is restored. */
  @SuppressWarnings("unchecked") // of the class of an M
  private void checkDigest(StateMachine<C, Q, R> part, M share, Origin origin) {
    Function<? super M, ?> digest = plan.digest();
    if (digest != null && share.getClass().isInstance(part)) {
      Object found = digest.apply((M) part);
      Object expected = digest.apply(share);
      if (!Objects.equals(found, expected)) {
        violated(
            "%s, or %s: %s has the digest %s instead of %s"
                .formatted(origin.tooLittle, origin.tooMuch, origin.who, found, expected));
      }
    }
  }

  /** Reports a violation. If a command uses a second key, that command is named first. */
  void violated(String what) {
    if (!findings.isViolated()) {
      String cause = touchOfASecondKey();
      findings.violated(
          Checks.SPLITS_AND_MERGES, (cause.isEmpty() ? crossingOfKeys() : cause) + what);
    }
  }

  /**
   * Looks for a command that the state machine refuses when it owns only the command's own key.
   *
   * @return the beginning of the failure's text; empty if no such command is found
   */
  private String touchOfASecondKey() {
    M whole = fresh();
    try {
      whole.onKeyRange(States.ALL_KEYS);
      for (Keyed command : applied) {
        try {
          var unused = states.resultOf(whole, command.key()::equals, command.entry());
        } catch (KeyNotOwnedException e) {
          String text = ReadableBytes.text(command.entry().command());
          return SECOND_KEY.formatted("command", text, command.key(), e.key())
              + " The check then found: ";
        }
        whole.endBatch(command.entry().index());
      }
      return "";
    } catch (RuntimeException | AssertionError e) {
      return ""; // The violation that led here must still be reported.
    } finally {
      States.close(whole);
    }
  }

  /**
   * Looks for a command that changes the answer to a query of another key. No split can be right
   * for such a state machine, so this cause is named first.
   *
   * @return the beginning of the failure's text; empty if no such command is found
   */
  private String crossingOfKeys() {
    M whole = fresh();
    try {
      whole.onKeyRange(States.ALL_KEYS);
      List<Q> queries = List.copyOf(questions);
      List<byte[]> before = answers(whole, queries);
      int commands = Math.min(applied.size(), MOST_ANSWERS / Math.max(1, queries.size()));
      for (Keyed command : applied.subList(0, commands)) {
        var unused = states.resultOf(whole, command.entry());
        whole.endBatch(command.entry().index());
        List<byte[]> after = answers(whole, queries);
        for (int i = 0; i < queries.size(); i++) {
          String key = keys.ofQuery().apply(queries.get(i));
          if (!key.equals(command.key()) && !Arrays.equals(before.get(i), after.get(i))) {
            return CROSSING.formatted(
                ReadableBytes.text(command.entry().command()), command.key(), key);
          }
        }
        before = after;
      }
      return "";
    } catch (RuntimeException | AssertionError e) {
      return ""; // The violation that led here must still be reported.
    } finally {
      States.close(whole);
    }
  }

  private List<byte[]> answers(M machine, List<Q> queries) {
    return queries.stream().map(query -> states.answer(machine, query)).toList();
  }
}
