package org.raftactors.cluster;

/**
 * Failure of a request whose {@link RequestId} was used for the same key with other content. The
 * request was not applied.
 */
public final class RequestIdReusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The stored fingerprint if it names the holder of the id, and otherwise 0. */
  final long holder;

  RequestIdReusedException(long holder) {
    super(
        "the request id was used for this key with other content, and this request was not applied:"
            + " each request needs an id of its own. The earlier request with this id may have been"
            + " applied");
    this.holder = holder;
  }
}
