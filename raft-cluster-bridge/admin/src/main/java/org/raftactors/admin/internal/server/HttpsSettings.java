package org.raftactors.admin.internal.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.security.NodeSecurity;

/** Reads a section with the settings {@code enabled}, {@code certificate} and {@code key}. */
public final class HttpsSettings {

  private HttpsSettings() {}

  /**
   * Chooses the certificate of an HTTP server.
   *
   * @param system has the settings, and perhaps a certificate of the node
   * @param section the path of the settings, which may be missing
   * @return makes an engine for each connection; empty if the server is to speak plain HTTP
   * @throws IllegalArgumentException naming the setting or the file that is wrong
   */
  public static Optional<Supplier<SSLEngine>> engines(ActorSystem<?> system, String section) {
    String enabled = section + ".enabled";
    String certificate = section + ".certificate";
    String key = section + ".key";
    Config defaults = ConfigFactory.parseMap(Map.of(enabled, "auto", certificate, "", key, ""));
    Config config = system.settings().config().withFallback(defaults);
    if (config.getObject(section).size() > 3) {
      throw new IllegalArgumentException(
          "%s has %s, but its settings are certificate, enabled and key"
              .formatted(section, config.getObject(section).keySet()));
    }
    boolean isAuto = config.getString(enabled).equals("auto");
    if (!isAuto && !config.getBoolean(enabled)) {
      return Optional.empty();
    }
    NodeSecurity security = NodeSecurity.get(system);
    Optional<Supplier<SSLEngine>> engines =
        config.getString(certificate).isEmpty() && config.getString(key).isEmpty()
            ? security.httpsEngines()
            : Optional.of(security.httpsEngines(certificate, key));
    if (engines.isEmpty() && !isAuto) {
      throw new IllegalArgumentException(
          "%s = %s needs raft-actors.security.tls or %s"
              .formatted(enabled, config.getString(enabled), certificate));
    }
    return engines;
  }
}
