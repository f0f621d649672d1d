package org.raftactors.s3.internal;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * A URL {@code s3://bucket/prefix?option=value&option=value}. As in the AWS command line, every
 * character stands for itself, so nothing is percent-encoded.
 *
 * @param prefix empty, or ending with a slash
 */
record Location(String bucket, String prefix, Map<String, String> options) {

  private record Rule(String pattern, String text) {}

  private static final Map<String, Rule> OPTIONS =
      Map.of(
          "encryption", new Rule("auto|sse-s3|bucket|off", "auto, sse-s3, bucket or off"),
          "kms-key", new Rule("[\\w:/-]+", "the id, alias or ARN of a key"),
          "endpoint",
              new Rule(
                  "https?://([a-zA-Z0-9.-]+|\\[[0-9a-fA-F:]+])(:[0-9]{1,5})?(/[\\w./-]*)?",
                  "a URL such as https://host:9000"),
          "region", new Rule("[a-zA-Z0-9-]+", "a region such as eu-central-1"),
          "path-style", new Rule("on|off", "on or off"),
          "timeout", new Rule("[1-9][0-9]{0,3}s", "from 1s to 9999s"),
          "attempts", new Rule("[1-9][0-9]?", "from 1 to 99"));

  /** Reads a URL, and refuses it as {@link StoreProvider#open} describes. */
  static Location parse(String url) {
    String[] pathAndOptions = url.substring("s3://".length()).split("\\?", 2);
    String[] path = (pathAndOptions[0].replaceFirst("/*$", "") + "/").split("/", 2);
    if (!path[0].matches("[a-zA-Z0-9][\\w.-]{2,254}")) {
      throw new IllegalArgumentException(
          "must be s3://bucket/prefix, with a bucket of at least three letters, digits, '.' or '-'."
              + " The server and the credentials are named separately");
    }
    if (("/" + path[1]).matches("(?s).*(/\\.{0,2}/|\\p{Cntrl}).*")) {
      throw new IllegalArgumentException(
          "its prefix must have no control character, and no part that is empty, '.' or '..'");
    }
    return new Location(
        path[0], path[1], pathAndOptions.length == 1 ? Map.of() : options(pathAndOptions[1]));
  }

  private static Map<String, String> options(String query) {
    Map<String, String> options = new HashMap<>();
    for (String option : query.split("&", -1)) {
      String[] pair = option.split("=", 2);
      Rule rule = OPTIONS.get(pair[0]);
      if (rule == null) {
        throw new IllegalArgumentException(
            "'" + pair[0] + "' is none of the options " + new TreeSet<>(OPTIONS.keySet()));
      } else if (pair.length == 1 || !pair[1].matches(rule.pattern())) {
        throw new IllegalArgumentException("its option " + pair[0] + " must be " + rule.text());
      } else if (options.put(pair[0], pair[1]) != null) {
        throw new IllegalArgumentException("must have the option " + pair[0] + " only once");
      }
    }
    if (options.containsKey("kms-key") && options.containsKey("encryption")) {
      throw new IllegalArgumentException(
          "must have only one of the options encryption and kms-key");
    }
    return Map.copyOf(options);
  }

  Optional<String> option(String name) {
    return Optional.ofNullable(options.get(name));
  }

  Optional<URI> endpoint() {
    return option("endpoint").map(URI::create);
  }

  /** Returns how long the server may stay silent. */
  Duration timeout() {
    return Duration.parse("PT" + option("timeout").orElse("30s"));
  }

  /** Returns how often a request is sent at most. */
  int attempts() {
    return Integer.parseInt(option("attempts").orElse("6"));
  }

  String key(String name) {
    return prefix + StoreProvider.checkName(name);
  }

  /** Returns the URL of a key, or of the prefix, without the options. */
  String url(String key) {
    return LogText.withoutSecrets("s3://" + bucket + "/" + key).replaceFirst("/$", "");
  }
}
