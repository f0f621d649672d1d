package org.raftactors.testkit.internal.actors;

import java.io.IOException;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** A state machine whose calls are counted by its process, and may block. */
final class BlockingMachine<C, Q, R> implements StateMachine<C, Q, R> {

  private final StateMachine<C, Q, R> machine;
  private final MachineCalls calls;

  BlockingMachine(StateMachine<C, Q, R> machine, MachineCalls calls) {
    this.machine = machine;
    this.calls = calls;
  }

  @Override
  public R apply(ApplyContext context, C command) {
    calls.begin("apply");
    try {
      return machine.apply(context, command);
    } finally {
      calls.end();
    }
  }

  @Override
  public R query(Q query) {
    calls.begin("query");
    try {
      return machine.query(query);
    } finally {
      calls.end();
    }
  }

  @Override
  public void endBatch(long index, byte[] digest) {
    calls.begin("endBatch");
    try {
      machine.endBatch(index, digest);
    } finally {
      calls.end();
    }
  }

  @Override
  public SnapshotView snapshot() {
    calls.begin("snapshot");
    try {
      return machine.snapshot();
    } finally {
      calls.end();
    }
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    calls.begin("restore");
    try {
      machine.restore(in);
    } finally {
      calls.end();
    }
  }

  @Override
  public void close() throws Exception {
    calls.begin("close");
    try {
      machine.close();
    } finally {
      calls.end();
    }
  }

  @Override
  public long durableIndex() {
    return machine.durableIndex();
  }

  @Override
  public byte[] durableDigest() {
    return machine.durableDigest();
  }

  @Override
  public boolean isRebuildable() {
    return machine.isRebuildable();
  }

  @Override
  public long storedBytes() {
    return machine.storedBytes();
  }

  @Override
  public void onKeyRange(KeyRange range) {
    machine.onKeyRange(range);
  }
}
