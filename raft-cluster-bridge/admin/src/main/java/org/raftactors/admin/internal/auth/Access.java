package org.raftactors.admin.internal.auth;

import java.util.Locale;
import java.util.regex.Pattern;

/** The levels of access that a token can grant. Each includes those before it. */
public enum Access {
  /** Health checks and the files of the page; needs no token. */
  PUBLIC,
  /** Status and metrics, but none of the application's data. */
  MONITOR,
  /** Reading the application's data. */
  READ,
  /** Changing the application's data. */
  WRITE,
  /** Backups, changes of the cluster, and all that no rule names. */
  ADMIN;

  private static final Pattern OPEN = Pattern.compile("/|/(health|ui)/.*");
  private static final Pattern STATUS =
      Pattern.compile("/metrics|/raft/(storage|partitions(/.*)?)|/cluster/.*");

  /**
   * The rule for the routes of operators.
   *
   * @param method of the request, such as {@code GET}
   * @param path of the request, without dot segments
   * @return {@link #ADMIN} for all but the requests that are known to need less
   */
  public static Access ofAdminRoutes(String method, String path) {
    if (!method.equals("GET") && !method.equals("HEAD")) {
      return ADMIN;
    }
    if (OPEN.matcher(path).matches()) {
      return PUBLIC;
    }
    return STATUS.matcher(path).matches() ? MONITOR : ADMIN;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
