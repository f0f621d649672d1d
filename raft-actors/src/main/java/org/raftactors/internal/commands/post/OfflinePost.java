package org.raftactors.internal.commands.post;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The context of a replica that does not run, which notes the post and the recorder of its state
 * machine.
 */
public final class OfflinePost implements Post.Context {
  private final ReplicaSpec spec;
  private final Supplier<KeySpace> keySpace;
  private final Codec<?> commands;
  private @Nullable Post post;
  private @Nullable Recorder recorder;

  /** Makes a context that finds its key space only when it is asked. */
  public OfflinePost(ReplicaSpec spec, Supplier<KeySpace> keySpace, Codec<?> commands) {
    this.spec = spec;
    this.keySpace = keySpace;
    this.commands = commands;
  }

  @Override
  public ReplicaSpec spec() {
    return spec;
  }

  @Override
  public KeySpace keySpace() {
    return keySpace.get();
  }

  @Override
  public void restart(Throwable cause) {}

  @Override
  public Codec<?> commands() {
    return commands;
  }

  /** Only a test kit records here, and it behaves as a new cluster does. */
  @Override
  public boolean mayWriteNewestFormats() {
    return true;
  }

  @Override
  public void attach(Post letters, Recorder changes) {
    post = letters;
    recorder = changes;
  }

  public @Nullable Post post() {
    return post;
  }

  public @Nullable Recorder recorder() {
    return recorder;
  }
}
