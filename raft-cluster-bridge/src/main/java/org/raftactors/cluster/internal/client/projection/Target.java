package org.raftactors.cluster.internal.client.projection;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.commands.stream.FollowedCommand;

/**
 * The application's handler and offset store, without their types. A commit passes the key at which
 * its handler has failed to {@code suspects}, or several keys if it cannot tell which of them that
 * is.
 */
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

  /** The steps of a projection of rows, which copies pages while it follows the logs. */
  interface RowCopy {
    RowPages pages();

    /** Returns the commit that deletes the projected data. */
    Commit clear();

    /** Returns the commit that adds the rows of a page. */
    Commit copy(RowPage page, Consumer<List<String>> suspects);

    /** Returns the commit that makes those changes of some entries that begin before a cursor. */
    Commit change(
        List<Committed<FollowedCommand>> entries, byte[] cursor, Consumer<List<String>> suspects);
  }

  /** Blocks, and returns the stored offset. */
  String load() throws Exception;

  /** Returns the commit that decodes and handles some entries, which may be none. */
  Commit handle(List<Committed<FollowedCommand>> entries, Consumer<List<String>> suspects);

  /** Returns the rebuilder, if the application has given one. */
  Optional<Rebuilder> rebuilder();

  /** Returns the steps of a projection of rows, or null for a projection of commands. */
  default @Nullable RowCopy rows() {
    return null;
  }
}
