package org.raftactors.internal.support.security;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The security of an actor system at one moment.
 *
 * @param certificateExpiry end of the validity of the node's certificate, or of its CA if that
 *     comes first; empty without TLS
 * @param problems a sentence each: the certificate is invalid or soon will be, new files are not
 *     taken
 * @param refusals the last 32 kinds, newest first
 * @param refusalCounts since the start, for every reason
 */
public record SecurityStatus(
    Optional<Instant> certificateExpiry,
    List<String> problems,
    List<Refusal> refusals,
    Map<String, Long> refusalCounts) {

  /**
   * Refusals of one kind.
   *
   * @param lastAt time of the last one
   * @param channel {@code remoting}, {@code link} or {@code http}
   * @param reason a {@link RefusalReason} in lower case, such as {@code wrong-name}
   * @param peer address of the last one; empty if it is not known
   * @param detail the reason as a sentence
   * @param count number of them
   */
  public record Refusal(
      Instant lastAt, String channel, String reason, String peer, String detail, long count) {}
}
