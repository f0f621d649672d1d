package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * The keys that clients watch at one replica, and their changes that those clients have not heard
 * of. Any replica can serve a watch, because each applies every change.
 *
 * <p>A change stays noted until a later request says that its answer has arrived, so a lost message
 * only delays it. Whenever a change could pass unseen, the watch is dropped. Its id is random, so
 * the client then learns that it is gone.
 *
 * <p>Belongs to the thread of the {@link StateMachineHost}. Nothing is durable.
 */
final class Watches {
  /** A watch ends this long after its last request. */
  static final Duration LIFETIME = Duration.ofSeconds(30);

  private static final int BYTES_OF_A_WATCH = 1024;
  private static final int BYTES_OF_A_KEY = 256;

  private static final class Watch {
    final long id;
    final Set<Long> keys = new HashSet<>();
    final Set<Long> changed = new LinkedHashSet<>();

    /** The changes in the answer to the request with the {@link #number}. */
    List<Long> told = List.of();

    long number;
    long askedAt;

    /** Answers that request; null if it has its answer. */
    @Nullable Consumer<WatchAnswer> open;

    Watch(long id) {
      this.id = id;
    }
  }

  /** Counts what the watches of all replicas of an actor system take. Thread-safe. */
  static final class Total implements Extension {
    static final ExtensionId<Total> ID =
        new ExtensionId<>() {
          @Override
          public Total createExtension(ActorSystem<?> system) {
            return new Total();
          }
        };

    private final AtomicLong bytes = new AtomicLong();
  }

  private final HeapShare heap;
  private final Total total;
  private final LongSupplier ids;

  /** In the order of their last requests. */
  private final Map<Long, Watch> watches = new LinkedHashMap<>();

  private final Map<Long, List<Watch>> byKey = new HashMap<>();

  /** The watches that have both a change and an open request. */
  private final Set<Watch> due = new LinkedHashSet<>();

  Watches(HeapShare heap, Total total, LongSupplier ids) {
    this.heap = heap;
    this.total = total;
    this.ids = ids;
  }

  boolean isEmpty() {
    return watches.isEmpty();
  }

  /** Handles a request. Its answer comes at most once, and comes unless the watch expires. */
  void receive(WatchRequest request, long now, Consumer<WatchAnswer> replyTo) {
    Watch watch = request.watch() == 0 ? open() : watches.get(request.watch());
    if (watch == null || request.number() <= watch.number) {
      replyTo.accept(WatchAnswer.GONE); // Nobody waits for a request that was overtaken.
      return;
    }
    answer(watch, new WatchAnswer(WatchAnswer.State.OPEN, watch.id, List.of()));
    if (request.heard() != watch.number) {
      watch.told.stream().filter(watch.keys::contains).forEach(watch.changed::add);
    }
    watch.told = List.of();
    watch.number = request.number();
    watch.askedAt = now;
    watch.open = replyTo;
    watches.remove(watch.id);
    watches.put(watch.id, watch);
    request.removed().forEach(key -> remove(watch, key));
    request.added().forEach(key -> add(watch, key));
    if (request.closes()) {
      drop(watch, WatchAnswer.GONE);
    } else if (!request.added().isEmpty() && isFull()) {
      drop(watch, WatchAnswer.REFUSED);
    } else if (!request.waits() || !watch.changed.isEmpty()) {
      tell(watch);
    }
  }

  /**
   * Watches get at most half of the share. A client without a watch can poll, but a wait of this
   * process that finds no room is rejected.
   */
  private boolean isFull() {
    long limit = heap.limit();
    return heap.used() > limit || total.bytes.get() > limit / 2;
  }

  private void count(int bytes) {
    heap.add(bytes);
    total.bytes.addAndGet(bytes);
  }

  private Watch open() {
    long id;
    do {
      id = ids.getAsLong();
    } while (id == 0 || watches.containsKey(id));
    Watch watch = new Watch(id);
    watch.number = Long.MIN_VALUE;
    count(BYTES_OF_A_WATCH);
    return watch;
  }

  private void add(Watch watch, Long key) {
    if (watch.keys.add(key)) {
      byKey.computeIfAbsent(key, any -> new ArrayList<>(1)).add(watch);
      count(BYTES_OF_A_KEY);
    }
    watch.changed.add(key);
  }

  private void remove(Watch watch, Long key) {
    if (watch.keys.remove(key)) {
      watch.changed.remove(key);
      byKey.computeIfPresent(key, (any, all) -> all.remove(watch) && all.isEmpty() ? null : all);
      count(-BYTES_OF_A_KEY);
    }
  }

  /** Notes that a row of the key with this hash is written. */
  void changed(long key) {
    for (Watch watch : byKey.getOrDefault(key, List.of())) {
      if (watch.changed.add(key) && watch.open != null) {
        due.add(watch);
      }
    }
  }

  /** Answers the requests that have waited for the changes so far. */
  void tellChanges() {
    while (!due.isEmpty()) {
      tell(due.iterator().next());
    }
  }

  private void tell(Watch watch) {
    List<Long> some = new ArrayList<>();
    Iterator<Long> changed = watch.changed.iterator();
    for (int left = WatchRequest.MOST_KEYS.get(); left > 0 && changed.hasNext(); left--) {
      some.add(changed.next());
      changed.remove();
    }
    watch.told = some;
    answer(watch, new WatchAnswer(WatchAnswer.State.OPEN, watch.id, some));
  }

  private void answer(Watch watch, WatchAnswer answer) {
    Consumer<WatchAnswer> replyTo = watch.open;
    watch.open = null;
    due.remove(watch);
    if (replyTo != null) {
      replyTo.accept(answer);
    }
  }

  /** Drops the watches whose clients have fallen silent. */
  void expire(long now) {
    while (!watches.isEmpty()) {
      Watch oldest = watches.values().iterator().next();
      if (now - oldest.askedAt < LIFETIME.toNanos()) {
        return;
      }
      oldest.open = null;
      drop(oldest, WatchAnswer.GONE);
    }
  }

  void dropAll() {
    List.copyOf(watches.values()).forEach(watch -> drop(watch, WatchAnswer.GONE));
  }

  private void drop(Watch watch, WatchAnswer answer) {
    List.copyOf(watch.keys).forEach(key -> remove(watch, key));
    watches.remove(watch.id);
    count(-BYTES_OF_A_WATCH);
    answer(watch, answer);
  }
}
