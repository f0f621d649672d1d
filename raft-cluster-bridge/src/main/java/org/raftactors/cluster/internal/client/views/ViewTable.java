package org.raftactors.cluster.internal.client.views;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.raftactors.PlainCodecs.BYTES;
import static org.raftactors.cluster.internal.client.views.ViewMessages.NONE;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Claim;
import org.raftactors.cluster.internal.client.views.ViewMessages.Command;
import org.raftactors.cluster.internal.client.views.ViewMessages.Content;
import org.raftactors.cluster.internal.client.views.ViewMessages.Doubt;
import org.raftactors.cluster.internal.client.views.ViewMessages.Drop;
import org.raftactors.cluster.internal.client.views.ViewMessages.Find;
import org.raftactors.cluster.internal.client.views.ViewMessages.Item;
import org.raftactors.cluster.internal.client.views.ViewMessages.Lease;
import org.raftactors.cluster.internal.client.views.ViewMessages.Names;
import org.raftactors.cluster.internal.client.views.ViewMessages.Query;
import org.raftactors.cluster.internal.client.views.ViewMessages.Release;
import org.raftactors.cluster.internal.client.views.ViewMessages.Reset;
import org.raftactors.cluster.internal.client.views.ViewMessages.Sample;
import org.raftactors.cluster.internal.client.views.ViewMessages.Status;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.cluster.internal.client.views.ViewMessages.Write;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.views.Entries;

/**
 * The state machine that stores all views. It runs no code of the application. Each view is one key
 * with these rows, whose forms never change:
 *
 * <ul>
 *   <li>The name 0 holds the {@link Status}.
 *   <li>A 1 and the place of a source row name its <i>pointer</i>, which holds the size of the
 *       value (int) and the terms. A recorded change lacks the old value, so this leads to the old
 *       entries.
 *   <li>Each of the {@link Entries} holds a copy of its row.
 * </ul>
 */
public final class ViewTable implements DiskMachine<Command, Query, Answer> {
  private static final byte[] STATUS = {0};
  private static final byte[] POINTER = {1};
  private static final StepBound WRITTEN = new StepBound("bytes of a view's write", 1 << 20, 100);
  private static final StepBound SAMPLED = new StepBound("rows of a view's sample", 1_000, 4);
  private static final int ANSWERED_BYTES = 1 << 20;
  private static final int MOST_DOUBTS = 4;
  private static final Duration IN_USE = Duration.ofSeconds(10);

  /** Returns the application that runs this machine on the state store of an actor system. */
  public static RaftApplication<?, ?, ?> application(ActorSystem<?> system) {
    var factory = StateStore.get(system).recording(new ViewTable());
    return RaftApplication.of(ViewMessages.CODECS, factory);
  }

  @Override
  public Answer apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.view());
    Status old = statusOf(rows);
    Lease lease = old.lease();
    long now = context.timestamp().toEpochMilli();
    // Processes remember generations, so none may return after a drop, a removal or a restore.
    long tick = Math.max(state.clock() + 1, now);
    state.raiseClock(tick);
    boolean exists = old.generation() > 0;
    return switch (command) {
      case Write write
          when write.holder().equals(lease.holder())
              && write.version() == old.content().version()
              && (write.clears() || !old.isTooLarge()) ->
          new Writing(rows, old).run(write, tick);
      case Claim claim
          when claim.holder().equals(lease.holder()) || claim.beat() == lease.beat() -> {
        Status base = claim.resets() || !exists ? emptied(rows, old, tick) : old;
        Lease taken = new Lease(claim.holder(), tick, now, base.lease().stopped());
        yield store(rows, new Status(base.content(), taken, old.doubts()), 0);
      }
      case Release release when release.holder().equals(lease.holder()) -> {
        Lease free = new Lease("", tick, now, release.stopped() || lease.stopped());
        yield store(rows, new Status(old.content(), free, old.doubts()), 0);
      }
      case Doubt(_, long position) when exists && !old.doubts().contains(position) -> {
        var doubts = Stream.concat(Stream.of(position), old.doubts().stream()).limit(MOST_DOUBTS);
        yield store(rows, new Status(old.content(), lease, doubts.toList()), 0);
      }
      case Reset _ when exists -> store(rows, emptied(rows, old, tick), 0);
      case Drop _
          when exists && (lease.holder().isEmpty() || now - lease.millis() > IN_USE.toMillis()) -> {
        rows.deleteRange(RowRange.all());
        yield new Answer(Status.ABSENT, 0, List.of(), false);
      }
      default -> new Answer(old, -1, List.of(), false);
    };
  }

  private static Status statusOf(Rows rows) {
    return rows.get(STATUS, Status.class).orElse(Status.ABSENT);
  }

  private static Answer store(Rows rows, Status status, int done) {
    rows.put(STATUS, Status.class, status);
    return new Answer(status, done, List.of(), false);
  }

  private static Status emptied(Rows rows, Status old, long tick) {
    rows.deleteRange(RowRange.all().from(POINTER));
    return new Status(new Content(tick, tick, "", false, 0, 0), going(old.lease()), old.doubts());
  }

  private static Lease going(Lease lease) {
    return new Lease(lease.holder(), lease.beat(), lease.millis(), false);
  }

  private static byte[] pointerOf(byte[] place) {
    return ByteBuffer.allocate(1 + place.length).put(POINTER).put(place).array();
  }

  private static byte[] after(int offset, byte[] bytes) {
    return Arrays.copyOfRange(bytes, offset, bytes.length);
  }

  /** One write. It stops when it has changed enough, and the writer sends the rest again. */
  private static final class Writing {
    private final Rows rows;
    private final Status old;
    private long count;
    private long bytes;
    private long budget = WRITTEN.get();

    Writing(Rows rows, Status old) {
      this.rows = rows;
      this.old = old;
    }

    Answer run(Write write, long tick) {
      if (write.clears()) {
        rows.deleteRange(RowRange.all().from(POINTER));
      } else {
        count = old.content().rows();
        bytes = old.content().bytes();
      }
      int done = 0;
      while (done < write.items().size() && budget > 0 && completes(write.items().get(done))) {
        done++;
      }
      var next = done == write.items().size() ? write.next().orElse(null) : null;
      String offset = next == null ? old.content().offset() : next;
      var content = new Content(old.generation(), tick, offset, next == null, count, bytes);
      return store(rows, new Status(content, going(old.lease()), old.doubts()), done);
    }

    private boolean completes(Item item) {
      if (item.end().length == 0) {
        replace(item.name(), item.terms(), item.value());
        return true;
      }
      rows.scan(
          RowRange.all().from(pointerOf(item.name())).before(pointerOf(item.end())),
          pointer -> {
            replace(after(1, pointer.nameBytes()), NONE, NONE);
            return budget > 0;
          });
      return budget > 0;
    }

    private void replace(byte[] place, byte[] terms, byte[] value) {
      byte[] name = pointerOf(place);
      byte[] before = rows.get(name, BYTES).orElse(NONE);
      if (before.length > 0) {
        byte[] oldTerms = after(Integer.BYTES, before);
        count--;
        bytes -= Entries.weight(place, oldTerms, ByteBuffer.wrap(before).getInt());
        if (!Arrays.equals(oldTerms, terms)) {
          budget -= Entries.weight(place, oldTerms, 0);
          Entries.namesOf(place, oldTerms).forEach(rows::delete);
        }
      }
      if (terms.length > 0) {
        long weight = Entries.weight(place, terms, value.length);
        count++;
        bytes += weight;
        budget -= weight;
        Entries.namesOf(place, terms).forEach(entry -> rows.put(entry, BYTES, value));
        var pointer = ByteBuffer.allocate(Integer.BYTES + terms.length).putInt(value.length);
        if (!Arrays.equals(before, pointer.put(terms).array())) {
          rows.put(name, BYTES, pointer.array());
        }
      } else if (before.length > 0) {
        rows.delete(name);
      }
    }
  }

  @Override
  public Answer query(Query query, DiskState state) {
    Rows rows = state.of(query.view());
    return switch (query) {
      case StatusOf _ -> new Answer(statusOf(rows), 0, List.of(), false);
      case Names _ -> {
        var names = state.keys(Integer.MAX_VALUE).stream().map(name -> name.getBytes(UTF_8));
        var items = names.map(name -> new Item(name, NONE, NONE, NONE)).toList();
        yield new Answer(Status.ABSENT, 0, items, false);
      }
      case Find find -> {
        RowRange range = RowRange.all().from(find.from());
        range = find.end().length == 0 ? range : range.before(find.end());
        yield list(
            rows,
            find.descending() ? range.descending() : range,
            find.limit(),
            entry -> new Item(entry.nameBytes(), NONE, NONE, entry.value(BYTES)));
      }
      case Sample sample ->
          list(
              rows,
              RowRange.withPrefix(POINTER).from(pointerOf(sample.from())),
              SAMPLED.get(),
              pointer -> sampleOf(rows, pointer));
    };
  }

  private static Item sampleOf(Rows rows, Row pointer) {
    byte[] place = after(1, pointer.nameBytes());
    byte[] terms = after(Integer.BYTES, pointer.value(BYTES));
    byte[] value = rows.get(Entries.namesOf(place, terms).getFirst(), BYTES).orElseThrow();
    return new Item(place, NONE, terms, value);
  }

  private static Answer list(Rows rows, RowRange range, int limit, Function<Row, Item> reader) {
    List<Item> items = new ArrayList<>();
    long[] bytes = {0};
    boolean[] more = {false};
    rows.scan(
        range,
        row -> {
          more[0] = items.size() == limit || bytes[0] >= ANSWERED_BYTES;
          if (!more[0]) {
            Item item = reader.apply(row);
            items.add(item);
            bytes[0] += item.name().length + item.terms().length + item.value().length;
          }
          return !more[0];
        });
    return new Answer(statusOf(rows), 0, items, more[0]);
  }
}
