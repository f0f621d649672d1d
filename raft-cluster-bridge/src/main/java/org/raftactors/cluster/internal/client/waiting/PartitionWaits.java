package org.raftactors.cluster.internal.client.waiting;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.internal.commands.recording.Recorder;

/** The shared reads of one {@link Owner}. Only tasks of the {@link WaitingReads} use this. */
final class PartitionWaits {
  final Owner owner;
  final Set<SharedRead> all = new LinkedHashSet<>();
  final DueReads due = new DueReads();

  int reading;

  /** The reads that have a key, by its hash. */
  private final Map<Long, Set<SharedRead>> byKey = new LinkedHashMap<>();

  private final Function<PartitionWaits, Watcher> watchers;
  private @Nullable Watcher watcher;

  PartitionWaits(Owner owner, Function<PartitionWaits, Watcher> watchers) {
    this.owner = owner;
    this.watchers = watchers;
  }

  void add(SharedRead read) {
    all.add(read);
    if (read.question.hasKey()) {
      long key = Recorder.HASHES.position(read.question.key());
      Set<SharedRead> ofKey = byKey.computeIfAbsent(key, any -> new LinkedHashSet<>(2));
      ofKey.add(read);
      if (watcher == null) {
        watcher = watchers.apply(this);
      }
      if (ofKey.size() == 1) {
        watcher.edit(key, true);
      }
    }
  }

  void remove(SharedRead read) {
    all.remove(read);
    due.remove(read);
    long key = Recorder.HASHES.position(read.question.key());
    Set<SharedRead> ofKey = byKey.get(key);
    if (watcher != null && ofKey != null && ofKey.remove(read) && ofKey.isEmpty()) {
      byKey.remove(key);
      if (byKey.isEmpty()) {
        watcher.close();
        watcher = null;
      } else {
        watcher.edit(key, false);
      }
    }
  }

  Set<Long> keys() {
    return byKey.keySet();
  }

  List<SharedRead> readsOf(long key) {
    return List.copyOf(byKey.getOrDefault(key, Set.of()));
  }

  /** Tells whether nobody would report a change to a read. */
  boolean mustPoll(SharedRead read) {
    return !read.question.hasKey() || watcher == null || watcher.isBlind();
  }
}
