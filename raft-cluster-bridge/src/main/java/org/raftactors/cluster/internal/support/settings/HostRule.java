package org.raftactors.cluster.internal.support.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import scala.Option;

/**
 * Knows how hosts are written. Pekko's remoting drops a message unless its host is spelled exactly
 * like the receiver's canonical host, which the sender does not know before the first answer.
 */
public final class HostRule {

  private HostRule() {}

  /** The rule that a host breaks, naming it; empty if it breaks none. */
  static Optional<String> broken(String host) {
    if (isAddressable(host)) {
      return Optional.empty();
    }
    if (host.indexOf(':') >= 0 && !host.startsWith("[") && isAddressable("[" + host + "]")) {
      return Optional.of("an IPv6 address is written in brackets: [" + host + "]");
    }
    return Optional.of(
        "'"
            + host
            + "' is no host that remoting can reach: a host name consists of letters, digits,"
            + " hyphens and dots, without underscores, and its last part begins with a letter");
  }

  public static boolean isAddressable(String host) {
    Option<Address> parsed = AddressFromURIString.unapply("pekko://system@" + host + ":1");
    return parsed.isDefined() && parsed.get().getHost().equals(Optional.of(host));
  }

  /** Tells whether two texts differ at most in case, in a final dot, or in the form of IPv6. */
  public static boolean isSame(String one, String other) {
    return usual(one).equals(usual(other));
  }

  /** Returns the spellings under which to look for a host, beginning with the given one. */
  public static List<String> spellings(String host) {
    return Stream.of(host, usual(host)).distinct().toList();
  }

  /** Returns a name in lower case without a final dot, or an IPv6 address in its shortest form. */
  public static String usual(String host) {
    String full = inFull(host);
    for (int zeros = 8; zeros > 1 && full.startsWith("["); zeros--) {
      String shortened = full.replaceFirst(":?\\b0(:0){" + (zeros - 1) + "}\\b:?", "::");
      if (!shortened.equals(full)) {
        return shortened;
      }
    }
    return full;
  }

  /** The JDK writes all eight groups of an IPv6 address. It looks up no text in brackets. */
  private static String inFull(String host) {
    if (!host.matches("\\[\\p{XDigit}*:[\\p{XDigit}:.]+]")) {
      return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
    try {
      String address = InetAddress.getAllByName(host)[0].getHostAddress();
      return address.contains(":") ? "[" + address + "]" : address;
    } catch (UnknownHostException malformed) {
      return host;
    }
  }
}
