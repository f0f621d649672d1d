package org.raftactors.internal.commands.backup;

import java.util.ServiceLoader;
import org.raftactors.backup.BackupStore;

/**
 * Makes the stores of one kind of URL. An optional artifact offers its provider to {@link
 * ServiceLoader}, so that settings and commands accept its URLs as soon as it is on the class path.
 */
public interface StoreProvider {

  /** Returns the scheme of the URLs, such as {@code s3}. */
  String scheme();

  /**
   * Makes a store without contacting it.
   *
   * @throws IllegalArgumentException if the URL names no store; the message completes the sentence
   *     "The location is 'URL', but"
   */
  BackupStore open(String url);

  /** Tells whether every kind of store can hold an object of this name. */
  static boolean isName(String name) {
    return name.matches("\\w[\\w.-]*");
  }

  /** Returns the name of an object, or refuses it. */
  static String checkName(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "'"
              + name
              + "' is no name of an object, which consists of letters, digits, '.', '-' and '_'");
    }
    return name;
  }

  /** Makes the store of a URL with the provider of its scheme. */
  static BackupStore of(String url) {
    String scheme = url.substring(0, url.indexOf("://"));
    for (StoreProvider provider :
        ServiceLoader.load(StoreProvider.class, StoreProvider.class.getClassLoader())) {
      if (provider.scheme().equalsIgnoreCase(scheme)) {
        return provider.open(url);
      }
    }
    throw new IllegalArgumentException(
        scheme.equalsIgnoreCase("s3")
            ? "a bucket needs the artifact raft-cluster-s3 on the class path"
            : "must be a directory or a URL such as s3://bucket/prefix");
  }
}
