package org.raftactors.internal.actor;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/**
 * A state machine that keeps its state in a database. Such a database takes one user at a time, and
 * notes whoever else comes.
 */
public final class StoredLedger implements StateMachine<String, String, String> {

  /** That of one replica. Outlives its state machines. */
  public static final class Database {
    volatile boolean takesBatches;
    private final Queue<String> intrusions = new ConcurrentLinkedQueue<>();
    private List<String> rows = new ArrayList<>();
    private long index;
    private @Nullable StoredLedger user;
    private boolean read;
    private @Nullable Gate nextRestore;
    private @Nullable Gate nextView;

    /** Uses of it that must not have been. */
    public List<String> intrusions() {
      return List.copyOf(intrusions);
    }

    synchronized List<String> rows() {
      return List.copyOf(rows);
    }

    synchronized long index() {
      return index;
    }

    public synchronized boolean isInUse() {
      return user != null || read;
    }

    public synchronized Gate holdNextRestore() {
      Gate gate = new Gate();
      nextRestore = gate;
      return gate;
    }

    public synchronized Gate holdNextView() {
      Gate gate = new Gate();
      nextView = gate;
      return gate;
    }

    private synchronized @Nullable Gate takeRestoreGate() {
      Gate gate = nextRestore;
      nextRestore = null;
      return gate;
    }

    private synchronized @Nullable Gate takeViewGate() {
      Gate gate = nextView;
      nextView = null;
      return gate;
    }
  }

  private final Database database;

  public StoredLedger(Database database) {
    this.database = database;
    synchronized (database) {
      if (database.user != null || database.read) {
        database.intrusions.add("opened while another instance or a view uses it");
      }
      database.user = this;
    }
  }

  private void check(String call) {
    if (database.user != this) {
      database.intrusions.add(call + " of an instance that is not the present one");
    }
  }

  @Override
  public String apply(ApplyContext context, String command) {
    synchronized (database) {
      check("apply");
      database.rows.add(command);
      return String.valueOf(database.rows.size());
    }
  }

  @Override
  public void endBatch(long index) {
    synchronized (database) {
      check("endBatch");
      database.index = index;
    }
  }

  @Override
  public long durableIndex() {
    synchronized (database) {
      check("durableIndex");
      return database.index;
    }
  }

  @Override
  public String query(String query) {
    synchronized (database) {
      check("query");
      return String.join(",", database.rows);
    }
  }

  @Override
  public SnapshotView snapshot() {
    synchronized (database) {
      check("snapshot");
      database.read = true;
      List<String> copy = List.copyOf(database.rows);
      return new SnapshotView() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          Gate.pass(database.takeViewGate());
          DataOutputStream data = new DataOutputStream(out);
          data.writeInt(copy.size());
          for (String row : copy) {
            data.writeUTF(row);
          }
        }

        @Override
        public void close() {
          synchronized (database) {
            database.read = false;
          }
        }
      };
    }
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    DataInputStream data = new DataInputStream(in.state());
    List<String> rows = new ArrayList<>();
    for (int left = data.readInt(); left > 0; left--) {
      rows.add(data.readUTF());
    }
    Gate.pass(database.takeRestoreGate());
    synchronized (database) { // valid at once, as the last step
      check("restore");
      database.rows = rows;
      database.index = in.index();
    }
  }

  @Override
  public void close() {
    synchronized (database) {
      check("close");
      if (database.read) {
        database.intrusions.add("closed under an open view");
      }
      database.user = null;
    }
  }

  @Override
  public boolean supportsAtomicBatches() {
    return database.takesBatches || StateMachine.super.supportsAtomicBatches();
  }
}
