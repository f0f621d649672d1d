package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import org.apache.pekko.actor.CoordinatedShutdown;

/** The exit codes that a process would have if its configuration let it end the JVM. */
public final class ExitCodes {

  private ExitCodes() {}

  /** Returns the exit code for the reason of a shutdown. */
  public static int of(CoordinatedShutdown.Reason reason, Config config) {
    boolean refused = reason instanceof RaftNode.NotStarted start && !start.passing;
    Class<?> type = refused ? RaftNode.Refused.class : reason.getClass();
    Config codes = config.getConfig("pekko.coordinated-shutdown");
    String path = ConfigUtil.joinPath("reason-overrides", type.getName(), "exit-code");
    return codes.getInt(codes.hasPath(path) ? path : "exit-code");
  }
}
