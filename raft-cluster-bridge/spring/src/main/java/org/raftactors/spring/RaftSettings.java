package org.raftactors.spring;

import com.typesafe.config.Config;

/**
 * The bean from which the actor system is made. Use it if you make that system yourself, which may
 * be typed or classic. Your own {@code RaftNode} or {@code StateStore} also replaces the starter's
 * bean by its type. To replace the client or {@link RaftHttp}, name your bean {@code raftClient} or
 * {@code raftHttp}. With the role {@code raft-node}, the actor system terminates when the node
 * stops.
 *
 * <p>Spring's sources override the file of {@code -Dconfig.file}, which overrides {@code
 * application.conf}. Their values may be spelled as in Spring, such as {@code PT48H} or {@code
 * False}, but need a unit. There, {@code 128MB} means 128 MiB, whereas HOCON counts in powers of
 * ten. The variables that Kubernetes sets for services are ignored.
 *
 * @param systemName the name of the actor system, which must be the same on all nodes
 * @param config Spring's settings on top of the HOCON files and the starter's defaults
 */
public record RaftSettings(String systemName, Config config) {

  /** {@return only the name, because the settings may hold secrets} */
  @Override
  public String toString() {
    return "RaftSettings[" + systemName + "]";
  }
}
