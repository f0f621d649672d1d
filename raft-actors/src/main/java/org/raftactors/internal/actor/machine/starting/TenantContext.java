package org.raftactors.internal.actor.machine.starting;

import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.ReplicaSpec;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.util.KeySpace;

/** The context that the factory gets from one incarnation of a replica. */
record TenantContext(ReplicaBlueprint<?, ?, ?> blueprint, Tenancy tenancy, boolean isForOwnInstance)
    implements Post.Context {

  /** Makes the context for a temporary instance, or for deleting the storage. */
  TenantContext(ReplicaBlueprint<?, ?, ?> blueprint, Tenancy tenancy) {
    this(blueprint, tenancy, false);
  }

  @Override
  public void keepResultsIn(ResultStore results) {
    if (isForOwnInstance) {
      tenancy.keepResultsIn(results);
    }
  }

  @Override
  public Codec<?> commands() {
    return blueprint.codecs().command();
  }

  @Override
  @SuppressWarnings("unchecked") // The key function throws at a query of another type.
  public Optional<String> keyOfQuery(Object query) {
    return KeyedCodec.keyOf((Codec<Object>) blueprint.codecs().query(), query);
  }

  @Override
  public boolean mayWriteNewestFormats() {
    return tenancy.mayWriteNewestFormats(blueprint.node());
  }

  @Override
  public void attach(Post post, Recorder recorder) {
    if (isForOwnInstance) {
      tenancy.attach(post, recorder);
    }
  }

  @Override
  public ReplicaSpec spec() {
    return blueprint.spec();
  }

  @Override
  public KeySpace keySpace() {
    return blueprint.node().keySpace();
  }

  @Override
  public void restart(Throwable cause) {
    tenancy.storageFailed(
        cause instanceof StorageFailure failure
            ? failure
            : new StorageFailure(
                "the storage of its state machine asks for a restart: " + cause, cause));
  }

  @Override
  public String toString() {
    return "context of " + blueprint.label();
  }
}
