package org.raftactors.cluster.internal.client.views;

import static org.raftactors.cluster.internal.client.views.ViewMessages.NONE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Content;
import org.raftactors.cluster.internal.client.views.ViewMessages.Item;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.cluster.internal.client.views.ViewMessages.Write;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.state.RaftView;
import org.raftactors.state.internal.views.Entries;

/**
 * The offset store and the handler of one runner of a view. That runner makes one call at a time.
 *
 * <p>A large batch takes several commands, and only the last moves the offset. The batch is first
 * reduced to the last state of each row. So if it is cut short, each row has a state that some
 * command has left, and that is no older than the offset. The next runner repeats those changes.
 * Only the rows of a page that was cut short would never be looked at again, so it deletes them.
 */
final class ViewWriter
    implements OffsetStore<ViewWriter.Batch>, RaftProjection.RowHandler<ViewWriter.Batch> {
  private static final int PART_BYTES = 512 << 10;
  private static final int LONGEST_KEY = 200;

  // Under many writes, a pause makes the next batch larger, and so leaves the processors to those
  // writes. A small batch means that there is no need, and a large one that the view is behind.
  private static final int BUSY_ROWS = 32;
  private static final int LARGE_ROWS = 500;
  private static final Duration GATHERING = Duration.ofMillis(10);

  private static final byte[] AFTER_ALL_PLACES = HexFormat.of().parseHex("ff".repeat(9));

  /** The changes of one commit, by their places. A row counts for more than a deleted range. */
  static final class Batch {
    final NavigableMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
    final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);
    boolean clears;
  }

  private final Views views;
  private final RaftView<?> view;
  private final String holder;
  private Content stored = ViewMessages.Status.ABSENT.content();
  private volatile @Nullable String failure;

  ViewWriter(Views views, RaftView<?> view, String holder) {
    this.views = views;
    this.view = view;
    this.holder = holder;
  }

  /** Says why the last batch could not be indexed, if so. It names a key, so do not log it. */
  @Nullable String failure() {
    return failure;
  }

  @Override
  public String load(String projection) {
    stored = views.process.join(views.read(new StatusOf(view.name()))).status().content();
    return stored.offset();
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<Batch> work)
      throws Exception {
    if (!expected.equals(stored.offset())) {
      return false;
    }
    Batch batch = new Batch();
    byte[] cursor = views.frontier.reachOf(expected).cursor();
    if (stored.partial() && cursor.length > 0) {
      batch.ranges.put(cursor, AFTER_ALL_PLACES);
    }
    work.run(batch);
    List<Item> rest = itemsOf(batch);
    do {
      List<Item> part = List.copyOf(rest.subList(0, fitting(rest)));
      Optional<String> end = part.size() == rest.size() ? Optional.of(next) : Optional.empty();
      var write = new Write(view.name(), holder, stored.version(), batch.clears, part, end);
      Answer answer = views.process.join(views.change(write));
      if (answer.done() < 0) {
        return false;
      }
      stored = answer.status().content();
      rest = rest.subList(answer.done(), rest.size());
    } while (stored.partial());
    if (cursor.length == 0 && batch.rows.size() >= BUSY_ROWS && batch.rows.size() < LARGE_ROWS) {
      views.process.sleep(GATHERING);
    }
    return true;
  }

  private int fitting(List<Item> items) {
    long room = Math.min(PART_BYTES, views.maxRequestBytes / 2);
    int count = 0;
    for (Item item : items) {
      room -= 32L + item.name().length + item.end().length;
      room -= Entries.weight(item.name(), item.terms(), item.value().length);
      if (room < 0 && count > 0) {
        break;
      }
      count++;
    }
    return count;
  }

  private List<Item> itemsOf(Batch batch) {
    List<Item> items = new ArrayList<>();
    batch.rows.forEach(
        (place, value) ->
            items.add(
                value.isEmpty() ? new Item(place, NONE, NONE, NONE) : indexed(place, value.get())));
    batch.ranges.forEach(
        (start, end) -> {
          byte[] from = start;
          for (byte[] kept : batch.rows.subMap(start, end).keySet()) {
            items.add(new Item(from, kept, NONE, NONE));
            from = Arrays.copyOf(kept, kept.length + 1);
          }
          items.add(new Item(from, end, NONE, NONE));
        });
    failure = null;
    return batch.clears ? List.of() : items;
  }

  private Item indexed(byte[] place, byte[] value) {
    try {
      byte[] terms = Views.termsOf(view, value);
      var unused = Entries.checkedWeight(place, terms, value.length);
      return new Item(place, NONE, terms, terms.length == 0 ? NONE : value);
    } catch (Throwable e) {
      Throwable shown = e instanceof Entries.TooHeavyException ? e : LogText.redact(e);
      String key = ShellWord.upTo(LONGEST_KEY, new RowPage.Row(place, value).key());
      failure = "it cannot index a row of the key " + key + ": " + shown.getMessage();
      throw e;
    }
  }

  private byte[] placeOf(String key, byte[] name) {
    return Entries.placeOf(views.keys(), key, name);
  }

  @Override
  public void put(Batch batch, KeyedRow row) {
    batch.rows.put(placeOf(row.key(), row.nameBytes()), Optional.of(row.value(PlainCodecs.BYTES)));
  }

  @Override
  public void delete(Batch batch, String key, byte[] name) {
    batch.rows.put(placeOf(key, name), Optional.empty());
  }

  @Override
  public void deleteRange(Batch batch, String key, byte[] from, byte[] to) {
    byte[] start = placeOf(key, from);
    byte[] end = placeOf(key, to);
    batch.rows.subMap(start, end).clear();
    batch.ranges.merge(start, end, (a, b) -> Arrays.compareUnsigned(a, b) > 0 ? a : b);
  }

  @Override
  public void clear(Batch batch) {
    batch.clears = true;
  }
}
