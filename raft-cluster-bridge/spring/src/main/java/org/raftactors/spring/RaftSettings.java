package org.raftactors.spring;

import com.typesafe.config.Config;

/**
 * The bean from which the actor system is made. Use it if you make that system yourself.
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
