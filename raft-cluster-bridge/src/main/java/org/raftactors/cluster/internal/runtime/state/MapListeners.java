package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells listeners how the map of the cluster changes. Each is called by one thread at a time, with
 * the map of its last call and a newer one: it misses no change, but one that is slow gets several
 * in one step. For any thread.
 */
public final class MapListeners {

  private static final Logger logger = LoggerFactory.getLogger(MapListeners.class);

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile ClusterMap newest;

  /** Begins with the map that the first listeners know. */
  MapListeners(ClusterMap first) {
    this.newest = first;
  }

  /**
   * Adds a listener.
   *
   * @param executor runs it
   * @param action gets the old map and the new one; at first, the old one is the present one
   */
  synchronized void add(Executor executor, BiConsumer<ClusterMap, ClusterMap> action) {
    listeners.add(new Listener(executor, action, newest));
  }

  /**
   * Adds a listener that gets the present map first.
   *
   * @param executor runs it
   * @param until removes it on completion
   */
  public synchronized void follow(
      Executor executor, Consumer<ClusterMap> action, CompletionStage<?> until) {
    Listener listener =
        new Listener(
            executor, (old, map) -> action.accept(map), newest.withVersion(Long.MIN_VALUE));
    listeners.add(listener);
    var unused = until.whenComplete((ended, failure) -> listeners.remove(listener));
    listener.wake();
  }

  /** Returns further listeners for the maps of a node that has not started yet. */
  public static MapListeners of(NodeState state) {
    MapListeners more = new MapListeners(state.map());
    state.listen(Runnable::run, (old, map) -> more.changed(map));
    return more;
  }

  /** There is another map, unless it is no newer one. */
  synchronized void changed(ClusterMap map) {
    if (map.version() > newest.version()) {
      newest = map;
      listeners.forEach(Listener::wake);
    }
  }

  private final class Listener {

    private final Executor executor;
    private final BiConsumer<ClusterMap, ClusterMap> action;

    /** Changes that came since the listener last looked; above 0 while it is to run, or runs. */
    private final AtomicInteger changes = new AtomicInteger();

    private ClusterMap last;

    Listener(Executor executor, BiConsumer<ClusterMap, ClusterMap> action, ClusterMap last) {
      this.executor = executor;
      this.action = action;
      this.last = last;
    }

    void wake() {
      if (changes.getAndIncrement() == 0) {
        executor.execute(this::run);
      }
    }

    private void run() {
      int seen = changes.get();
      do {
        ClusterMap old = last;
        last = newest;
        if (last.version() > old.version()) {
          tell(old, last);
        }
        seen = changes.addAndGet(-seen);
      } while (seen > 0);
    }

    private void tell(ClusterMap old, ClusterMap map) {
      try {
        action.accept(old, map);
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        logger.error(
            "a listener has failed at version {} of the cluster's map",
            map.version(),
            LogText.redact(e));
      }
    }
  }
}
