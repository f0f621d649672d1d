package org.raftactors.link;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.raftactors.codec.MessagePart;
import org.raftactors.security.Security;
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
  static final int LEAST_FRAME_LIMIT = MessagePart.MAX_PAYLOAD_BYTES + (1 << 20);

  private static final String PATH = "raft-actors.replication-link";
  private static final String ARTERY = "pekko.remote.artery";
  private static final long MIN_PENDING = 1 << 20;
  private static final int MAX_PORT = 65535;

  /**
   * Reads them.
   *
   * @param config of the actor system
   * @param host that others reach it by
   * @throws ConfigException naming the key that is wrong
   */
  static LinkSettings of(Config config, String host) {
    check(config);
    Config own = config.getConfig(PATH);
    return new LinkSettings(
        isEnabled(config, own),
        bindHost(config.getString(ARTERY + ".bind.hostname"), host),
        config.getString(ARTERY + ".advanced.tcp.outbound-client-hostname"),
        own.getInt("port"),
        own.getBytes("max-pending-bytes"),
        Math.max(LEAST_FRAME_LIMIT, config.getBytes(ARTERY + ".advanced.maximum-frame-size")),
        withinElections(config, own.getDuration("timeout")));
  }

  /** Throws a {@link ConfigException} that names the key if a setting of the links is wrong. */
  static void check(Config config) {
    Config own = config.getConfig(PATH);
    int port = own.getInt("port");
    if (port < 0 || port > MAX_PORT) {
      throw bad(own, "port", "must be 0, for any port, or a port up to 65535");
    }
    long pending = own.getBytes("max-pending-bytes");
    if (pending < MIN_PENDING) {
      throw bad(own, "max-pending-bytes", "must be at least 1 MiB");
    }
    Duration timeout = own.getDuration("timeout");
    if (timeout.compareTo(Duration.ofMillis(100)) < 0
        || timeout.compareTo(Duration.ofMinutes(1)) > 0) {
      throw bad(own, "timeout", "must be from 100 ms to 1 min");
    }
    var unused = isEnabled(config, own);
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

  private static boolean isEnabled(Config config, Config own) {
    String enabled = own.getString("enabled");
    return switch (enabled) {
      case "on", "true", "yes" -> true;
      case "off", "false", "no" -> false;
      // Links must bypass neither the encryption of Pekko's remoting nor a test's network faults.
      case "auto" ->
          (config.getString(ARTERY + ".transport").equals("tcp") || Security.hasTls(config))
              && !config.getBoolean(ARTERY + ".advanced.test-mode");
      default -> throw bad(own, "enabled", "must be auto, on or off");
    };
  }

  private static ConfigException bad(Config own, String key, String rule) {
    return new ConfigException.BadValue(own.getValue(key).origin(), PATH + "." + key, rule);
  }
}
