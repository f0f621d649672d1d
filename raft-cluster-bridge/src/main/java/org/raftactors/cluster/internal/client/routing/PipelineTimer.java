package org.raftactors.cluster.internal.client.routing;

import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/** The timer for the next deadline of a pipeline. Guarded by the lock of the pipeline's owner. */
public final class PipelineTimer {
  private final ClientEnvironment environment;
  private final Inbox.Task ring;
  private long armedFor = Long.MAX_VALUE;
  private @Nullable Cancellable armed;

  /** The task must take the owner's lock, call {@link #rang}, and arm the timer again. */
  public PipelineTimer(ClientEnvironment environment, Inbox.Task ring) {
    this.environment = environment;
    this.ring = ring;
  }

  /** Makes the timer ring at a monotonic time, unless it rings earlier anyway. */
  public void arm(long at) {
    if (at >= armedFor) {
      return;
    }
    if (armed != null) {
      armed.cancel();
    }
    armedFor = at;
    armed = environment.schedule(Math.max(0, at - environment.now()), ring);
  }

  public void rang() {
    armedFor = Long.MAX_VALUE;
    armed = null;
  }
}
