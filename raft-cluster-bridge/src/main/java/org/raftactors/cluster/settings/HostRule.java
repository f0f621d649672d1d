package org.raftactors.cluster.settings;

import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import scala.Option;

/** Tells hosts that Pekko's remoting can address from those whose messages it would drop. */
public final class HostRule {

  private HostRule() {}

  /** The rule that a host breaks, naming it; empty if it breaks none. */
  static String broken(String host) {
    if (isAddressable(host)) {
      return "";
    }
    if (host.indexOf(':') >= 0 && !host.startsWith("[") && isAddressable("[" + host + "]")) {
      return "an IPv6 address is written in brackets: [" + host + "]";
    }
    return "'"
        + host
        + "' is no host that remoting can reach: a host name consists of letters, digits, hyphens"
        + " and dots, without underscores, and its last part begins with a letter";
  }

  public static boolean isAddressable(String host) {
    Option<Address> parsed = AddressFromURIString.unapply("pekko://system@" + host + ":1");
    return parsed.isDefined() && parsed.get().getHost().equals(Optional.of(host));
  }
}
