package org.raftactors.internal.network.link;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.settings.SettingsReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings {@code raft-actors.replication-link}.
 *
 * @param enabled true if there are links
 * @param bindHost host to listen at, and to connect from if {@code outboundHost} is empty
 * @param outboundHost from where to connect; empty: the system decides
 * @param port to listen on, 0 for any
 * @param maxPendingBytes that wait for one link
 * @param maxFrameBytes longest frame that is accepted
 * @param timeout a link that does not answer for so long is given up; at most twice the time that a
 *     leader may be silent, so that its heartbeats take another way before others elect
 */
record LinkSettings(
    boolean enabled,
    String bindHost,
    String outboundHost,
    int port,
    long maxPendingBytes,
    long maxFrameBytes,
    Duration timeout) {

  private static final Logger logger = LoggerFactory.getLogger(LinkSettings.class);

  /** A message holds a single entry of up to 16 MiB, or else fits a frame of remoting. */
  static final int LEAST_FRAME_LIMIT = PayloadLimit.MAX_BYTES + (1 << 20);

  private static final String PATH = "raft-actors.replication-link";
  private static final String ARTERY = "pekko.remote.artery";

  /**
   * Reads them.
   *
   * @param config of the actor system
   * @param host that others reach it by
   * @throws ConfigException naming the key that is wrong
   */
  static LinkSettings of(Config config, String host) {
    SettingsReader in = SettingsReader.ofExtension(config, PATH);
    return new LinkSettings(
        isEnabled(config, in),
        bindHost(config.getString(ARTERY + ".bind.hostname"), host),
        config.getString(ARTERY + ".advanced.tcp.outbound-client-hostname"),
        port(in),
        maxPendingBytes(in),
        Math.max(LEAST_FRAME_LIMIT, config.getBytes(ARTERY + ".advanced.maximum-frame-size")),
        withinElections(config, timeout(in)));
  }

  /** Throws a {@link ConfigException} that names the key if a setting of the links is wrong. */
  static void check(Config config) {
    SettingsReader in = SettingsReader.ofExtension(config, PATH);
    port(in);
    maxPendingBytes(in);
    timeout(in);
    isEnabled(config, in);
  }

  private static int port(SettingsReader in) {
    return in.number("port", 0, 65535);
  }

  private static long maxPendingBytes(SettingsReader in) {
    return in.size("max-pending-bytes", 1 << 20);
  }

  private static Duration timeout(SettingsReader in) {
    return in.duration("timeout", Duration.ofMillis(100), Duration.ofMinutes(1));
  }

  /**
   * A silent link is noticed after three eighths of its time-out. With more than that, followers
   * would elect while their leader still trusts the link.
   */
  private static Duration withinElections(Config config, Duration timeout) {
    Duration election = config.getDuration("raft-actors.partition.election-timeout-min");
    Duration longest = election.multipliedBy(2);
    if (timeout.compareTo(longest) <= 0) {
      return timeout;
    }
    logger.warn(
        "{}.timeout = {} is more than twice raft-actors.partition.election-timeout-min = {}: links"
            + " are given up after {}",
        PATH,
        timeout,
        election,
        longest);
    return longest;
  }

  /** As Pekko's remoting reads that setting. */
  private static String bindHost(String bind, String host) {
    try {
      return switch (bind) {
        case "" -> host;
        case "<getHostAddress>" -> InetAddress.getLocalHost().getHostAddress();
        case "<getHostName>" -> InetAddress.getLocalHost().getHostName();
        default -> bind;
      };
    } catch (UnknownHostException e) {
      throw new ConfigException.Generic(
          ARTERY + ".bind.hostname = " + bind + ": this machine does not know its own address", e);
    }
  }

  private static boolean isEnabled(Config config, SettingsReader in) {
    if (!in.is("enabled", "auto")) {
      String rule = "auto, on or off";
      return in.text("enabled", value -> value.matches("on|true|yes|off|false|no"), rule)
          .matches("on|true|yes");
    }
    // Links must bypass neither the encryption of Pekko's remoting nor a test's network faults.
    return (config.getString(ARTERY + ".transport").equals("tcp") || NodeSecurity.hasTls(config))
        && !config.getBoolean(ARTERY + ".advanced.test-mode");
  }
}
