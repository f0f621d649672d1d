package org.raftactors.internal.support.monitoring;

/**
 * The reason why a replica does not serve, for programs and for people.
 *
 * @param text becomes the detail of the replica's status; empty if the replica serves
 */
public record StatusDetail(FailureCode code, String text) {

  public static final StatusDetail NONE = of("");

  /** Describes an ordinary step of a start or restart. */
  public static StatusDetail of(String text) {
    return new StatusDetail(FailureCode.NONE, text);
  }
}
