package org.raftactors.testkit.internal.actors;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The context of a replica, which tells when the storage offers to keep results.
 *
 * @param codecs as the application has given them, with their keys
 * @param posts is shown the post of the state machine
 * @param observer may wrap the recorder of the state machine
 */
record ObservedContext(
    Post.Context real,
    Codecs<?, ?, ?> codecs,
    Runnable keepsResults,
    Consumer<Post> posts,
    UnaryOperator<Recorder> observer)
    implements Post.Context {

  @Override
  public Codec<?> commands() {
    return codecs.command();
  }

  /** A new leader may not know yet what its peers read, and no replay could repeat that. */
  @Override
  public boolean mayWriteNewestFormats() {
    return true;
  }

  @Override
  public void attach(Post post, Recorder recorder) {
    posts.accept(post);
    real.attach(post, observer.apply(recorder));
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
