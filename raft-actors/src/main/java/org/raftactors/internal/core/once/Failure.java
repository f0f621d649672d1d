package org.raftactors.internal.core.once;

/** The reason why a recording leader has given up the commands of an entry. */
public sealed interface Failure {

  /**
   * The application has thrown, or the library has declined the command.
   *
   * @param exception the name of its class, with the library's advice if a codec has failed, or
   *     empty. A message could quote data, and is not stored
   */
  record Caused(FailureCause cause, String exception) implements Failure {}

  /**
   * The command has touched a key of another partition.
   *
   * @param isKept true if the exactly-once state keeps the refusal. Otherwise the request's id or
   *     ticket stays free for a retry
   */
  record ForeignKey(long position, boolean isKept) implements Failure {}

  /** A delivery would take too long, and its relay must divide it. */
  record TooSlow() implements Failure {}
}
