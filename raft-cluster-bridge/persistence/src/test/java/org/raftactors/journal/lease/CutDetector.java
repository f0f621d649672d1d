package org.raftactors.journal.lease;

import com.typesafe.config.Config;
import java.util.Set;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;

/** Suspects exactly the members beyond the cut, so that a slow machine gets no member downed. */
public final class CutDetector implements FailureDetector, FailureDetectorWithAddress {

  private static volatile Set<Integer> portsOfOneSide = Set.of();

  private final int ownPort;
  private volatile int otherPort;

  /** Called by Pekko, with the section of the failure detector. */
  public CutDetector(Config config, EventStream unused) {
    ownPort = config.getInt("own-port");
    otherPort = ownPort;
  }

  static void cutOff(Set<Integer> ports) {
    portsOfOneSide = ports;
  }

  @Override
  public void setAddress(String address) {
    otherPort = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  @Override
  public boolean isAvailable() {
    Set<Integer> side = portsOfOneSide;
    return side.contains(ownPort) == side.contains(otherPort);
  }

  @Override
  public boolean isMonitoring() {
    return true;
  }

  @Override
  public void heartbeat() {}
}
