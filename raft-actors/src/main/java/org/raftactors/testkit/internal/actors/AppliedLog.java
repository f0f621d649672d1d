package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.core.post.Letter;

/**
 * The entries that replicas have applied, each as the first of them did. Every later replica, and
 * every later incarnation, must have applied the same.
 */
final class AppliedLog {

  /**
   * A command, where it stands, and what came out of it; as bytes, which is what leaves a replica.
   *
   * @param place in its log entry, where direct messages follow their senders
   * @param message the keys and the command, if another key has sent it
   * @param changes what the leader has recorded; null if each replica runs the command
   */
  @SuppressWarnings("ArrayRecordComponent") // compared by hand
  record Entry(
      long index,
      int place,
      long term,
      long timestampMillis,
      byte[] command,
      byte[] result,
      Progress progress,
      String by,
      @Nullable Letter message,
      byte @Nullable [] changes) {

    String text() {
      return Races.line(message, ReadableBytes.text(command), ReadableBytes.text(result));
    }
  }

  /** A state was restored as that of an index, and the last command in it has a lower one. */
  private record Gap(String who, long from, long to) {
    private String text(long index) {
      return "%s restored a state that ends at index %d as that of index %d: it lacks index %d"
          .formatted(who, from, to, index);
    }
  }

  private record Place(long index, int inEntry) implements Comparable<Place> {
    static Place of(ApplyContext context) {
      return new Place(context.index(), context.placeInEntry());
    }

    static Place endOf(long index) {
      return new Place(index, Integer.MAX_VALUE);
    }

    @Override
    public int compareTo(Place other) {
      return index != other.index
          ? Long.compare(index, other.index)
          : Integer.compare(inEntry, other.inEntry);
    }
  }

  private final TreeMap<Place, Entry> entries = new TreeMap<>();
  private final Map<String, Entry> byName = new TreeMap<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final Findings findings;
  private final boolean compareResults;
  private final LongConsumer firsts;
  boolean hasSchedules;

  /** What recording leaders have run, by term, index and place. Not all of it gets committed. */
  final Map<List<Long>, ObservedRecorder.Evaluated> evaluated = new HashMap<>();

  /** The names of the commands that have thrown at a recording leader. */
  final Set<String> thrown = new HashSet<>();

  /**
   * An empty one.
   *
   * @param firsts told of each index when the first replica has applied it
   */
  AppliedLog(Findings findings, boolean compareResults, LongConsumer firsts) {
    this.findings = findings;
    this.firsts = firsts;
    this.compareResults = compareResults;
  }

  Collection<Entry> entries() {
    return entries.values();
  }

  /** The first command of an index. */
  @Nullable Entry at(long index) {
    return entries.get(new Place(index, 0));
  }

  Collection<Entry> allAt(long index) {
    return entries.subMap(new Place(index, 0), Place.endOf(index)).values();
  }

  /**
   * The entry of a command that an {@link ExactlyOnceClient} has named; null until it is applied.
   */
  @Nullable Entry named(String name) {
    return byName.get(name);
  }

  /**
   * An upper bound of the memory that a replica needs to keep the results of all named commands.
   */
  long costOfNamedResults() {
    return byName.values().stream().mapToLong(entry -> 256L + entry.result().length).sum();
  }

  @Nullable Entry last() {
    return entries.isEmpty() ? null : entries.lastEntry().getValue();
  }

  /** The first one behind an index. */
  @Nullable Entry after(long index) {
    Map.Entry<Place, Entry> next = entries.higherEntry(Place.endOf(index));
    return next == null ? null : next.getValue();
  }

  private void name(String name, Entry entry) {
    Entry first = byName.putIfAbsent(name, entry);
    if (first != null) {
      findings.violated(
          Checks.EXACTLY_ONCE,
          "%s is applied at index %d, and again at index %d"
              .formatted(name, first.index(), entry.index()));
    }
  }

  /** Those up to an index. */
  Collection<Entry> upToIndex(long index) {
    return entries.headMap(Place.endOf(index)).values();
  }

  /** The progress of a replica whose state is that of an index. */
  Progress upTo(long index) {
    Map.Entry<Place, Entry> last = entries.floorEntry(Place.endOf(index));
    return last == null ? Progress.NONE : last.getValue().progress();
  }

  /**
   * A replica has taken over a state.
   *
   * @param who the replica
   * @param inside last index and digest of the state, as it says itself
   * @param label up to where the replica takes it to go
   */
  void restored(String who, Progress inside, long label) {
    if (label < inside.index()) {
      findings.violated(
          Checks.APPLIED_ONCE_IN_ORDER,
          "%s restored a state that ends at index %d as that of index %d: it will apply index %d again"
              .formatted(who, inside.index(), label, inside.index()));
    }
    Gap gap = new Gap(who, inside.index(), label);
    Entry lacking = after(inside.index());
    if (lacking != null && lacking.index() <= label) {
      findings.violated(Checks.APPLIED_ONCE_IN_ORDER, gap.text(lacking.index()));
    } else if (label > inside.index()) {
      gaps.add(gap); // somebody may yet apply a command there
    }
    Progress known = upTo(inside.index());
    if (known.digest() != inside.digest()) {
      findings.violated(
          Checks.SAME_LOG,
          "%s restored a state of %s, where the others have %s".formatted(who, inside, known));
    }
  }

  /**
   * A replica is about to apply a command.
   *
   * @param who the replica
   * @param progress last index and digest of its state so far
   * @param context of the command
   * @param command as the replica decoded it
   */
  void applying(String who, Progress progress, ApplyContext context, byte[] command) {
    long last = progress.index();
    long index = context.index();
    if (context.placeInEntry() == 0 ? index <= last : index != last) {
      findings.violated(
          Checks.APPLIED_ONCE_IN_ORDER, who + " applies index " + index + " after " + last);
    }
    Entry skipped = after(last);
    if (skipped != null && skipped.index() < index) {
      findings.violated(
          Checks.APPLIED_ONCE_IN_ORDER,
          who + " applies index " + index + " after " + last + ", without " + skipped.index());
    }
    for (Gap gap : gaps) {
      if (index > gap.from() && index <= gap.to()) {
        findings.violated(Checks.APPLIED_ONCE_IN_ORDER, gap.text(index));
      }
    }
    Entry known = entries.get(Place.of(context));
    if (known == null && !entries.isEmpty() && entries.lastKey().index > index) {
      findings.violated(
          Checks.SAME_LOG,
          who + " applies a command at index " + index + ", where the others have none");
    }
    if (known != null
        && (known.term() != context.term()
            || known.timestampMillis() != context.timestamp().toEpochMilli()
            || !Arrays.equals(known.command(), command))) {
      findings.violated(
          Checks.SAME_LOG,
          "%s applies %s of term %d at index %d, where %s applied %s of term %d"
              .formatted(
                  who,
                  ReadableBytes.text(command),
                  context.term(),
                  index,
                  known.by(),
                  ReadableBytes.text(known.command()),
                  known.term()));
    }
  }

  /** A replica has applied a command; its progress includes that. */
  void applied(
      String who,
      Progress progress,
      ApplyContext context,
      byte[] command,
      byte[] result,
      byte @Nullable [] changes) {
    Entry entry =
        new Entry(
            context.index(),
            context.placeInEntry(),
            context.term(),
            context.timestamp().toEpochMilli(),
            command,
            result,
            progress,
            who,
            context
                .sender()
                .map(
                    from ->
                        Letter.none(from, context.target().orElseThrow()).followedBy(0, command))
                .orElse(null),
            changes);
    Entry known = entries.putIfAbsent(Place.of(context), entry);
    if (known == null && entry.place() == 0) {
      firsts.accept(entry.index());
      context.typeName().ifPresent(name -> name(name, entry));
    } else if (known != null && !known.progress().equals(progress)) {
      findings.violated(
          Checks.SAME_LOG,
          "%s has applied %s, where %s had %s"
              .formatted(who, progress, known.by(), known.progress()));
    } else if (known != null && compareResults && !Arrays.equals(known.result(), result)) {
      findings.violated(
          Checks.DETERMINISTIC_APPLY,
          "the command %s at index %d has the result %s at %s, and %s at %s"
              .formatted(
                  ReadableBytes.text(command),
                  entry.index(),
                  ReadableBytes.text(known.result()),
                  known.by(),
                  ReadableBytes.text(result),
                  who));
    }
  }
}
