package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.Letter;

/**
 * Stores each {@link Suspension} as a row of its key, so that it follows the key through splits,
 * merges and backups. Only a summary is on the heap, which spares a partition without such rows all
 * reads. Belongs to the {@link RowsPost}.
 */
final class SuspendedRows {

  private final RowsPost.Reads reads;

  /** Null until it is needed, and after each change. */
  private Suspension.@Nullable Summary summary;

  SuspendedRows(RowsPost.Reads reads) {
    this.reads = reads;
  }

  void rowsReplaced() {
    summary = null;
  }

  @Nullable Suspension of(String key) {
    return summary().next() == null ? null : reads.read(call -> find(call, key)).orElse(null);
  }

  static Optional<Suspension> find(Call call, String key) {
    Letter row = new LetterRows(call).get(Section.SUSPENDED, Letter.none(key, ""));
    return Optional.ofNullable(row).map(Suspension::of);
  }

  void change(LetterRows rows, Letter request, long now) {
    Suspension old = find(rows.call(), request.from()).orElse(null);
    Suspension next = Suspension.of(request).applyTo(old, now);
    if (next == null) {
      rows.delete(Section.SUSPENDED, request);
    } else {
      rows.put(Section.SUSPENDED, next.asLetter());
    }
    summary = null;
  }

  Suspension.Summary summary() {
    if (summary == null) {
      summary = reads.read(SuspendedRows::summarize);
    }
    return summary;
  }

  /** Each row has cost its partition a second or more, and most rows expire, so they are few. */
  private static Suspension.Summary summarize(Call call) {
    List<Suspension> all = new ArrayList<>();
    new LetterRows(call).visit(Section.SUSPENDED, null, row -> all.add(Suspension.of(row)));
    all.sort(Comparator.comparingLong(Suspension::untilMillis).reversed());
    List<Suspension> rejecting = all.stream().filter(Suspension::rejectsCommands).toList();
    return new Suspension.Summary(
        rejecting.size(),
        rejecting.stream().limit(Suspension.MOST_NAMED).toList(),
        all.isEmpty() ? null : all.get(all.size() - 1));
  }
}
