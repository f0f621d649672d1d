package org.raftactors.publishing;

import java.util.Map;

/**
 * What only the project's owner knows. Each component comes from the Maven property with its name
 * and the prefix {@code publish}.
 */
record Owner(String url, String scm, String developer, String email, String key) {

  static Owner of(Map<String, String> properties) {
    return new Owner(
        read(properties, "url", "https?://\\S+", "a web address"),
        read(properties, "scm", "https://\\S+", "an https address"),
        read(properties, "developer", ".+", "a name"),
        read(properties, "email", "\\S+@\\S+", "an e-mail address"),
        read(properties, "key", ".+", "the fingerprint of a GnuPG key"));
  }

  private static String read(
      Map<String, String> properties, String name, String form, String rule) {
    String value = properties.getOrDefault(name, "").strip();
    // Maven passes on a reference to an undefined property as it is.
    if (value.contains("${") || !value.matches(form)) {
      throw new IllegalArgumentException(
          "The property publish.%s is '%s', but must be %s.".formatted(name, value, rule));
    }
    return value;
  }
}
