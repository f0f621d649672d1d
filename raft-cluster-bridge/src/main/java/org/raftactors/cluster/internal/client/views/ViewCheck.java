package org.raftactors.cluster.internal.client.views;

import static org.raftactors.cluster.internal.client.views.ViewMessages.NONE;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.projection.Reach;
import org.raftactors.cluster.internal.client.projection.RowPages;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Doubt;
import org.raftactors.cluster.internal.client.views.ViewMessages.Item;
import org.raftactors.cluster.internal.client.views.ViewMessages.Sample;
import org.raftactors.cluster.internal.client.views.ViewMessages.Status;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.state.RaftView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this process's function with the function that has built a view. Stored rows show terms
 * that should differ or go, and source rows show terms that the view lacks.
 *
 * <p>The first sample of a generation decides whether the process may search. It has the first
 * pages, which hold random keys, and the keys at which any process has found a difference. After
 * that, each step compares one more page, so that all rows get their turn.
 *
 * <p>A difference ends with its generation, or when a later pass over all rows shows none. The rows
 * that differed may be gone before the other nodes get this function, and then nobody rebuilds the
 * view. A difference after such a pass is the work of the lease's holder, so it lasts while that
 * holder does.
 *
 * <p>Thread-safe. One step runs at a time, on a thread that may block. Nothing is durable.
 */
final class ViewCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ViewCheck.class);
  private static final int FIRST_PAGES = 3;
  private static final int PAGES_WHILE_REJECTING = 16;
  private static final long FIRST_PASS_PAUSE = Duration.ofMillis(900).toNanos();
  private static final long LATER_PAUSE = Duration.ofSeconds(5).toNanos();
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /**
   * The view lacks a row rightly if a write has come between the two reads. For a row that keeps
   * changing between two values, at most every fourth round looks like that.
   */
  private static final int ROUNDS = 16;

  /** What a first sample has covered. */
  private record Scope(long generation, List<Long> doubts) {
    static Scope of(Status status) {
      return new Scope(status.generation(), status.doubts());
    }
  }

  final RaftView<?> view;
  private final Views views;
  private final RowPages pages;

  /** The place of the latest difference in each generation that has one. */
  private final Map<Long, byte[]> differences = new ConcurrentHashMap<>();

  private volatile long lastDoubt;
  private volatile long storedAgreeIn = -1;
  private volatile @Nullable Scope agreed;

  // Only the running step changes these, and the end of its future publishes them.
  private byte[] cursor = NONE;
  private boolean hasPassed;
  private long versionOfPass;
  private byte[] goneDifference = NONE;
  private String holderOfPass = "";
  private @Nullable String clearedHolder;
  private long endedAt;
  private CompletableFuture<?> step = CompletableFuture.completedFuture(this);

  ViewCheck(Views views, RaftView<?> view) {
    this.views = views;
    this.view = view;
    this.pages = new RowPages(views.logs, view.prefix());
  }

  boolean differs(Status status) {
    return differences.containsKey(status.generation());
  }

  /** Tells whether a whole first sample has shown no difference. */
  boolean agrees(Status status) {
    return !differs(status) && Scope.of(status).equals(agreed);
  }

  /** Tells whether the stored rows agree. Source rows need a view that somebody runs. */
  boolean storedRowsAgree(Status status) {
    return !differs(status) && storedAgreeIn == status.generation();
  }

  /**
   * Notes a difference at or after a place, and lets all other processes compare that key. That
   * delays their searches, so they hear of a further key only if its difference has lasted.
   */
  void differsAt(Status status, byte[] place) {
    long position = RowPage.positionOf(place);
    byte[] before = differences.put(status.generation(), place);
    if (before == null) {
      LOG.warn(
          "view {} was built with another function, so this process rejects its searches. It is"
              + " rebuilt once no node with that function is left",
          view.name());
    }
    if (before == null || (position == RowPage.positionOf(before) && position != lastDoubt)) {
      lastDoubt = position;
      var unused = views.change(new Doubt(view.name(), position));
    }
  }

  /** Begins a step if one is due. The future of the running step never fails. */
  synchronized CompletableFuture<?> proceed(Status status) {
    if (step.isDone() && status.generation() > 0 && isDue(status)) {
      step =
          CompletableFuture.runAsync(() -> run(status), views.blocking)
              .handle((done, unavailable) -> endedAt = views.process.nanoTime());
    }
    return step.copy();
  }

  @SuppressWarnings("ReferenceEquality") // A new difference can be at the same place.
  private boolean isDue(Status status) {
    long pause = views.process.nanoTime() - endedAt;
    if (!status.lease().holder().equals(clearedHolder)) {
      clearedHolder = null;
    }
    if (differs(status)) {
      boolean isInPass = differences.get(status.generation()) == goneDifference;
      return clearedHolder == null && pause >= (isInPass ? FIRST_PASS_PAUSE : LATER_PAUSE);
    } else if (!agrees(status)) {
      return !storedRowsAgree(status) || isFollowing(status) || pause >= LATER_PAUSE;
    }
    return (cursor.length > 0 || status.content().version() != versionOfPass)
        && pause >= (hasPassed ? LATER_PAUSE : FIRST_PASS_PAUSE);
  }

  private boolean isFollowing(Status status) {
    return !status.isHalted() && views.reachOf(status).isComplete();
  }

  private void run(Status status) {
    byte[] difference = differences.get(status.generation());
    if (!status.content().offset().isEmpty() && !views.reachOf(status).isOfRows(pages.prefix())) {
      differsAt(status, RowPage.cursorAt(0));
    } else if (difference != null) {
      compareAgain(status, difference);
    } else if (!agrees(status)) {
      sampleFirst(status);
    } else {
      versionOfPass = cursor.length == 0 ? status.content().version() : versionOfPass;
      byte[] next = compare(status, cursor.length == 0 ? RowPage.cursorAt(0) : cursor);
      cursor = next == null ? cursor : next;
      hasPassed |= cursor.length == 0;
    }
  }

  /** Looks whether a difference has gone, and then goes on with the pass that may end it. */
  @SuppressWarnings("ReferenceEquality") // A new difference can be at the same place.
  private void compareAgain(Status status, byte[] difference) {
    if (difference != goneDifference) {
      if (compare(status, difference) == null) {
        return;
      }
      goneDifference = difference;
      holderOfPass = status.lease().holder();
      cursor = RowPage.cursorAt(0);
    }
    for (int i = 0; i < PAGES_WHILE_REJECTING && cursor.length > 0; i++) {
      byte[] next = compare(status, cursor);
      if (next == null) {
        return;
      }
      cursor = next;
    }
    if (cursor.length == 0 && differences.remove(status.generation(), difference)) {
      clearedHolder = holderOfPass;
    }
  }

  private void sampleFirst(Status status) {
    byte[] at = RowPage.cursorAt(0);
    if (stored(status, at) == null) {
      return;
    }
    storedAgreeIn = status.generation();
    for (long doubt : status.doubts()) {
      byte[] next = RowPage.cursorAt(doubt);
      while (next.length > 0 && RowPage.positionOf(next) == doubt) {
        next = compare(status, next);
        if (next == null) {
          return;
        }
      }
    }
    for (int i = 0; i < FIRST_PAGES && at.length > 0; i++) {
      at = compare(status, at);
      if (at == null) {
        return;
      }
    }
    cursor = at;
    hasPassed = at.length == 0;
    versionOfPass = status.content().version();
    agreed = Scope.of(status);
  }

  /** Returns the stored rows from a place on, or null unless they agree in this generation. */
  private @Nullable Answer stored(Status status, byte[] from) {
    Answer sample = views.process.join(views.read(new Sample(view.name(), from)));
    for (Item row : sample.items()) {
      if (!gives(row.value(), terms -> Arrays.equals(terms, row.terms()))) {
        differsAt(sample.status(), row.name());
        return null;
      }
    }
    return sample.status().generation() == status.generation() ? sample : null;
  }

  /** Compares one page. Returns the cursor after it, or null unless it is known to agree. */
  @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole place.
  private byte @Nullable [] compare(Status status, byte[] from) {
    Set<List<ByteBuffer>> suspects = Set.of();
    for (int round = 0; round < ROUNDS; round++) {
      if (!isFollowing(status)) {
        var unused = stored(status, from);
        return null;
      }
      var page = views.process.join(pages.at(from));
      Predicate<Answer> hasPage =
          answer -> {
            Reach reach = views.reachOf(answer.status());
            return reach.isComplete() && reach.covers(List.of(page.token()));
          };
      views.process.join(views.table.readWhen(new StatusOf(view.name()), hasPage, PATIENCE));
      Answer sample = stored(status, from);
      if (sample == null || !hasPage.test(sample)) {
        return null;
      }
      byte[] end = endOf(sample, page.result().next());
      Set<List<ByteBuffer>> missing = missing(page.result(), sample, end);
      if (round > 0) {
        missing.retainAll(suspects);
      }
      if (missing.isEmpty()) {
        return end;
      }
      suspects = missing;
    }
    var places = suspects.stream().map(it -> it.getFirst().array());
    differsAt(status, places.min(Arrays::compareUnsigned).orElseThrow());
    return null;
  }

  /** Returns the cursor up to which both the sample and a page reach. */
  private static byte[] endOf(Answer sample, byte[] ofPage) {
    if (!sample.more()) {
      return ofPage;
    }
    byte[] last = sample.items().getLast().name();
    byte[] ofSample = Arrays.copyOf(last, last.length + 1);
    return isBefore(ofSample, ofPage) ? ofSample : ofPage;
  }

  private static boolean isBefore(byte[] place, byte[] cursor) {
    return cursor.length == 0 || Arrays.compareUnsigned(place, cursor) < 0;
  }

  /** Returns the places and values of the rows that this function would add to the view. */
  private Set<List<ByteBuffer>> missing(RowPage page, Answer sample, byte[] end) {
    var listed =
        sample.items().stream().map(row -> ByteBuffer.wrap(row.name())).collect(Collectors.toSet());
    return page.rows().stream()
        .filter(row -> isBefore(row.place(), end) && !listed.contains(ByteBuffer.wrap(row.place())))
        .filter(row -> !gives(row.value(), terms -> terms.length == 0))
        .map(row -> List.of(ByteBuffer.wrap(row.place()), ByteBuffer.wrap(row.value())))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** The function that has built the view did not throw at this row, so an exception differs. */
  private boolean gives(byte[] value, Predicate<byte[]> expected) {
    try {
      return expected.test(Views.termsOf(view, value));
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      return false;
    }
  }
}
