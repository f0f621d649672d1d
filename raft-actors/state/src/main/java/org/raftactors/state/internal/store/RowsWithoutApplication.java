package org.raftactors.state.internal.store;

import java.nio.file.Path;
import org.raftactors.ApplyContext;
import org.raftactors.internal.commands.post.OfflineRows;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;

/** Lets the operators' tool replay recorded entries, which call no {@link DiskMachine}. */
public final class RowsWithoutApplication
    implements OfflineRows, DiskMachine<Object, Object, Object> {

  @Override
  public Store open(Path directory) {
    SharedDatabase database = Stores.temporary(directory);
    return new Store(
        new TemporaryFactory<>(database, this),
        () -> {
          var unused = database.stop();
        });
  }

  @Override
  public Object apply(ApplyContext context, Object command, DiskState state) {
    throw new IllegalStateException("a command needs its application");
  }

  @Override
  public Object query(Object query, DiskState state) {
    throw new IllegalStateException("a query needs its application");
  }
}
