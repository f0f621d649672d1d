package org.raftactors.examples.kv;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.raftactors.admin.internal.auth.TokenGuard;

/** The arguments of a node about TLS and tokens, each of which stands for a setting. */
final class SecurityArguments {

  static final Map<String, String> SETTINGS =
      Map.of(
          "--tls-cert", "raft-actors.security.tls.certificate",
          "--tls-key", "raft-actors.security.tls.key",
          "--tls-ca", "raft-actors.security.tls.ca",
          "--tls-crl", "raft-actors.security.tls.crl",
          "--tokens", TokenGuard.SETTING,
          "--plain-text", "raft-actors.security.plain-text",
          "--https", "kv.https.enabled",
          "--https-cert", "kv.https.certificate",
          "--https-key", "kv.https.key");

  private SecurityArguments() {}

  /** Checks the arguments, and returns their settings. */
  static Map<String, Object> settings(Map<String, String> given) throws BadArgumentException {
    together(given, "--tls-", "--tls-cert", "--tls-key", "--tls-ca");
    together(given, "--https-", "--https-cert", "--https-key");
    either(given, "--plain-text", "allowed", "refused");
    either(given, "--https", "on", "off");
    Map<String, Object> settings = new HashMap<>();
    for (Map.Entry<String, String> argument : SETTINGS.entrySet()) {
      String value = given.get(argument.getKey());
      if (value != null && value.isBlank()) { // an unset shell variable must not unlock a node
        throw new BadArgumentException(
            argument.getKey() + " is '" + value + "', but must name a file");
      } else if (value != null) {
        settings.put(argument.getValue(), value);
      }
    }
    return settings;
  }

  private static void together(Map<String, String> given, String prefix, String... needed)
      throws BadArgumentException {
    Optional<String> one =
        given.keySet().stream().filter(name -> name.startsWith(prefix)).findFirst();
    for (String name : needed) {
      if (one.isPresent() && !given.containsKey(name)) {
        throw new BadArgumentException(one.get() + " needs " + name);
      }
    }
  }

  private static void either(Map<String, String> given, String name, String one, String other)
      throws BadArgumentException {
    String value = given.getOrDefault(name, one);
    if (!value.equals(one) && !value.equals(other)) {
      throw new BadArgumentException(
          "%s is '%s', but must be %s or %s".formatted(name, value, one, other));
    }
  }
}
