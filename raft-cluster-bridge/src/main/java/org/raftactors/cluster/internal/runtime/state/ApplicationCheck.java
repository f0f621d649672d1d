package org.raftactors.cluster.internal.runtime.state;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * Notices a client that was made for an application which its node was not started with. Programs
 * may make an equal application twice, and neither codecs nor factories can be compared. So the
 * started application must be able to read the first command of each class. Thread-safe.
 */
public final class ApplicationCheck {

  private final RaftApplication<?, ?, ?> used;
  private final Supplier<@Nullable NodeApplications> started;
  private final Set<Class<?>> readable = ConcurrentHashMap.newKeySet();
  private volatile boolean isNotNamed;

  /** The supplier gives null until the node is started. */
  public ApplicationCheck(
      RaftApplication<?, ?, ?> used, Supplier<@Nullable NodeApplications> started) {
    this.used = used;
    this.started = started;
  }

  /** Throws an {@link IllegalArgumentException} if the application was started as a named one. */
  public void checkNotNamed() {
    NodeApplications all = isNotNamed ? null : started.get();
    if (all == null) {
      return;
    }
    String name = all.nameOf(used).orElse(null);
    if (name != null) {
      throw new IllegalArgumentException(
          "this client or stream addresses the main application, but its application was started as the named application '%s', so pass the NamedApplication to RaftNode.client or RaftNode.streams"
              .formatted(name));
    }
    isNotNamed = true;
  }

  /** Throws an {@link IllegalArgumentException} if a command is not for the main application. */
  @SuppressWarnings("ReferenceEquality") // the usual case must cost nothing
  public void check(Object command, byte[] bytes) {
    NodeApplications all = started.get();
    if (all == null || all.main() == used || readable.contains(command.getClass())) {
      return;
    }
    checkNotNamed();
    try {
      var unused = CodecCalls.decode(all.main().codecs().command(), bytes);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new IllegalArgumentException(
          "%s is not proposed: the node was started with another application than this client's, and that one cannot read the command. To run both, pass this one to RaftNode.start and RaftNode.client as a NamedApplication"
              .formatted(command.getClass().getName()),
          e);
    }
    readable.add(command.getClass());
  }
}
