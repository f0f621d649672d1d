package org.raftactors.cluster.nodesim.faults;

import java.io.IOException;
import java.util.Set;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;

/** The faults of a disk that hit only the snapshots, so that the logs on it go on. */
public enum SnapshotFault implements Action {
  /** No snapshot can be written, although the disk has room. A split then ends without the node. */
  FAILING_SNAPSHOTS;

  @Override
  public boolean perform(Occasion on) {
    Set<Mark> marks = on.site().marks(on.target());
    if (!marks.add(Mark.BAD_DISK)) {
      return false;
    }
    marks.add(Mark.STALLED);
    SimulatedDisk disk = on.target().disk();
    on.say(this + " on " + on.target());
    disk.intercept(SnapshotFault::failDrafts);
    on.endsWith(
        on.target() + " can write snapshots again",
        () -> {
          marks.remove(Mark.BAD_DISK);
          disk.intercept((operation, path) -> {});
        });
    return true;
  }

  public static void failDrafts(Operation operation, String path) throws IOException {
    if (operation == Operation.WRITE && path.endsWith(".draft")) {
      throw new IOException(path + ": Input/output error");
    }
  }
}
