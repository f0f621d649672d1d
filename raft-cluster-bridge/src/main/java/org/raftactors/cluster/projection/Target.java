package org.raftactors.cluster.projection;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.stream.FollowedCommand;

/** The application's handler and offset store, without their types. */
public interface Target {

  /** A change of the projected data that is committed together with an offset. */
  interface Commit {
    /** Blocks. Returns false if the stored offset is not the expected offset. */
    boolean run(String expected, String next) throws Exception;
  }

  /** The state of a partition as of a token, and the commit that adds it to the projected data. */
  record State(Token token, Commit commit) {}

  /** The steps of a rebuild from the state. */
  interface Rebuilder {
    /** Returns the commit that deletes the projected data. */
    Commit clear();

    /** Reads a partition without blocking. */
    CompletionStage<State> read(PartitionId partition);
  }

  /** Blocks, and returns the stored offset. */
  String load() throws Exception;

  /** Returns the commit that decodes and handles some entries, which may be none. */
  Commit handle(List<Committed<FollowedCommand>> entries);

  /** Returns the rebuilder, if the application has given one. */
  Optional<Rebuilder> rebuilder();
}
