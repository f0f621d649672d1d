package org.raftactors.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.cluster.internal.client.projection.RowPages;
import org.raftactors.cluster.internal.client.projection.Target;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.stream.FollowedCommand;

/**
 * Turns pages and recorded changes into calls of a {@link RaftProjection.RowHandler}.
 *
 * @param seeksFailure true from a failure of the handler until its next success, so that it gets
 *     single rows
 */
record RowTarget<T>(
    String name,
    RowPages pages,
    OffsetStore<T> store,
    RaftProjection.RowHandler<T> handler,
    AtomicBoolean seeksFailure)
    implements Target, Target.RowCopy {

  private static final int MOST_PUTS = 1_000;

  /** A change of a row. Only a deletion has work of its own. */
  private record Step<T>(KeyedRow row, OffsetStore.@Nullable Work<T> deletion) {}

  @Override
  public String load() throws Exception {
    return ProjectionTarget.load(store, name);
  }

  @Override
  public Optional<Rebuilder> rebuilder() {
    return Optional.empty();
  }

  @Override
  public RowCopy rows() {
    return this;
  }

  @Override
  public Commit clear() {
    return commitOf(handler::clear);
  }

  @Override
  public Commit copy(RowPage page, Consumer<List<String>> suspects) {
    return commitOf(
        within -> {
          run(within, page.rows().stream().map(this::put).iterator(), suspects);
          if (page.next().length == 0) {
            handler.copied(within);
          }
        });
  }

  @Override
  public Commit handle(List<Committed<FollowedCommand>> entries, Consumer<List<String>> suspects) {
    return change(entries, new byte[0], suspects);
  }

  @Override
  public Commit change(
      List<Committed<FollowedCommand>> entries, byte[] cursor, Consumer<List<String>> suspects) {
    List<FollowedCommand> commands =
        entries.stream().flatMap(each -> each.commands().stream()).toList();
    return commitOf(
        within -> {
          var steps =
              commands.stream()
                  .flatMap(
                      it -> stepsOf(Objects.requireNonNull(it.run()).changes(), cursor).stream());
          run(within, steps.iterator(), suspects);
        });
  }

  /** Cuts the changes to the prefix. A later page has the effect of those beyond the cursor. */
  private List<Step<T>> stepsOf(byte[] changes, byte[] cursor) {
    byte[] low = pages.prefix();
    byte[] high = endOf(low);
    List<Step<T>> steps = new ArrayList<>();
    Changes.read(
        changes,
        (kind, key, first, second) -> {
          boolean isRange = kind == Changes.Kind.DELETE_RANGE;
          byte[] from = isRange && isBefore(first, low) ? low : first;
          byte[] to = isRange && second.length > 0 && isBefore(second, high) ? second : high;
          var row = new RowPage.Row(RowPage.placeOf(pages.keys(), key, from), second);
          if (isBefore(from, low)
              || !isBefore(from, to)
              || (cursor.length > 0 && !isBefore(row.place(), cursor))) {
            return;
          }
          switch (kind) {
            case PUT -> steps.add(put(row));
            case DELETE ->
                steps.add(new Step<>(new KeyedRow(row), in -> handler.delete(in, row.key(), from)));
            case DELETE_RANGE ->
                steps.add(
                    new Step<>(
                        new KeyedRow(row), in -> handler.deleteRange(in, row.key(), from, to)));
            default -> {} // Messages and scheduled commands are no rows.
          }
        });
    return steps;
  }

  /** Returns a bound above the names with a prefix. No byte of a text is 0xff. */
  private static byte[] endOf(byte[] prefix) {
    byte[] end = prefix.length == 0 ? new byte[256] : prefix.clone();
    if (prefix.length == 0) {
      Arrays.fill(end, (byte) 0xff);
    } else {
      end[end.length - 1]++;
    }
    return end;
  }

  private static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }

  private Step<T> put(RowPage.Row row) {
    return new Step<>(new KeyedRow(row), null);
  }

  /** Consecutive puts make one call. */
  private void run(T within, Iterator<Step<T>> steps, Consumer<List<String>> suspects)
      throws Exception {
    int most = seeksFailure.get() ? 1 : MOST_PUTS;
    List<KeyedRow> puts = new ArrayList<>();
    while (steps.hasNext()) {
      Step<T> step = steps.next();
      if (step.deletion() != null) {
        flush(within, puts, suspects);
        call(within, step.deletion(), List.of(step.row()), suspects);
      } else if (puts.add(step.row()) && puts.size() == most) {
        flush(within, puts, suspects);
      }
    }
    flush(within, puts, suspects);
    seeksFailure.set(false);
  }

  private void flush(T within, List<KeyedRow> puts, Consumer<List<String>> suspects)
      throws Exception {
    List<KeyedRow> rows = List.copyOf(puts);
    puts.clear();
    if (rows.size() == 1) {
      call(within, in -> handler.put(in, rows.getFirst()), rows, suspects);
    } else if (rows.size() > 1) {
      call(within, in -> handler.putAll(in, rows), rows, suspects);
    }
  }

  private void call(
      T within, OffsetStore.Work<T> work, List<KeyedRow> rows, Consumer<List<String>> suspects)
      throws Exception {
    try {
      work.run(within);
    } catch (Throwable e) {
      seeksFailure.set(true);
      suspects.accept(rows.stream().map(KeyedRow::key).distinct().toList());
      throw e;
    }
  }

  private Commit commitOf(OffsetStore.Work<T> work) {
    return (expected, next) -> store.commit(name, expected, next, work);
  }
}
