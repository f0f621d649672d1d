package org.raftactors.internal.actor;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.ApplyContext;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/**
 * A ledger with storage of its own that reports its writes. It refuses commands and queries that
 * begin with "foreign". The command "odd" writes another row where the storage has a quirk.
 */
final class KeyedLedger implements StateMachine<String, String, String> {

  /** The storage of one replica. It outlives its state machines. */
  static final class Storage {
    volatile String quirk = "";
    volatile List<String> rows = List.of();
    volatile long index;
    volatile long firstOddIndex;
    volatile byte[] digest = new byte[0];
    volatile boolean restored;
  }

  private final Storage storage;
  private List<String> rows;
  private int beforeEntry;

  KeyedLedger(Storage storage) {
    this.storage = storage;
    this.rows = new ArrayList<>(storage.rows);
  }

  @Override
  public String apply(ApplyContext context, String command) {
    if (context.placeInEntry() == 0) {
      beforeEntry = rows.size();
    }
    if (command.equals("odd") && storage.firstOddIndex == 0) {
      storage.firstOddIndex = context.index();
    }
    String row = command.equals("odd") ? command + storage.quirk : command;
    context.wrote(row.hashCode());
    if (command.startsWith("foreign")) {
      rows.subList(beforeEntry, rows.size()).clear();
      throw new KeyNotOwnedException(command);
    }
    rows.add(row);
    return String.valueOf(rows.size());
  }

  @Override
  public String query(String query) {
    if (query.startsWith("foreign")) {
      throw new KeyNotOwnedException(query);
    }
    return String.join(",", rows);
  }

  @Override
  public void endBatch(long index, byte[] digest) {
    storage.rows = List.copyOf(rows);
    storage.digest = digest;
    storage.index = index;
  }

  @Override
  public long durableIndex() {
    return storage.index;
  }

  @Override
  public byte[] durableDigest() {
    return storage.digest;
  }

  @Override
  public boolean supportsAtomicBatches() {
    return true;
  }

  @Override
  public SnapshotView snapshot() {
    String text = query("");
    return out -> new DataOutputStream(out).writeUTF(text);
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    String text = new DataInputStream(in.state()).readUTF();
    rows = new ArrayList<>(text.isEmpty() ? List.of() : List.of(text.split(",")));
    endBatch(in.index(), new byte[0]);
    storage.restored = true;
  }
}
