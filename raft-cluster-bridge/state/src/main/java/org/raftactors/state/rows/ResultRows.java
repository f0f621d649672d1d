package org.raftactors.state.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ResultStore;
import org.raftactors.state.storage.Reader;

/** The results that one replica keeps for retries. Their changes are written with its record. */
final class ResultRows implements ResultStore {

  private final Access access;
  private final byte[] prefix;
  private List<Consumer<Write>> changes = new ArrayList<>(0);

  ResultRows(Access access, String replica) {
    this.access = access;
    this.prefix = Layout.results(replica);
  }

  @Override
  public long[] indexes() {
    return access.get(
        () -> {
          LongStream.Builder found = LongStream.builder();
          try (Reader.Cursor results =
              access.catalog().database().cursor(prefix, Layout.afterResults(prefix), false)) {
            while (results.next()) {
              found.add(Layout.indexOfResult(results.key()));
            }
          }
          return found.build().toArray();
        });
  }

  @Override
  public byte @Nullable [] get(long index) {
    return access.<byte @Nullable []>get(
        () -> access.catalog().database().get(Layout.result(prefix, index)));
  }

  @Override
  public void put(long index, byte[] result) {
    changes.add(write -> write.put(Layout.result(prefix, index), result));
  }

  @Override
  public void delete(long index) {
    changes.add(write -> write.delete(Layout.result(prefix, index)));
  }

  boolean hasChanges() {
    return !changes.isEmpty();
  }

  void moveChangesTo(Write write) {
    changes.forEach(change -> change.accept(write));
    changes = new ArrayList<>(0); // A sleeping replica keeps no buffer.
  }
}
