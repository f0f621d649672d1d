package org.raftactors.testkit.actors;

import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.KeySpace;
import org.raftactors.ReplicaSpec;
import org.raftactors.ResultStore;
import org.raftactors.post.Post;

/** The context of a replica, which tells when the storage offers to keep results. */
record ObservedContext(Post.Context real, Runnable keepsResults) implements Post.Context {

  @Override
  public Codec<?> commands() {
    return real.commands();
  }

  @Override
  public Optional<String> keyOf(Object command) {
    return real.keyOf(command);
  }

  @Override
  public void attach(Post post) {
    real.attach(post);
  }

  @Override
  public ReplicaSpec spec() {
    return real.spec();
  }

  @Override
  public KeySpace keySpace() {
    return real.keySpace();
  }

  @Override
  public void restart(Throwable cause) {
    real.restart(cause);
  }

  @Override
  public void keepResultsIn(ResultStore results) {
    keepsResults.run();
    real.keepResultsIn(results);
  }
}
