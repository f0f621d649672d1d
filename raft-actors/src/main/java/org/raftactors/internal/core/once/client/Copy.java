package org.raftactors.internal.core.once.client;

import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;

/**
 * One sending of a request.
 *
 * @param request the request
 * @param entry the entry to propose, with the fields as of this sending
 * @param <T> the caller's tag of a request
 */
public record Copy<T>(Request<T> request, ExactlyOnceEntry entry) {
  /** {@return the bytes to propose} */
  public byte[] encode() {
    // A withdrawn request asks for its result, which a renewal without commands does not give.
    return Envelope.encode(entry, request.owner, request.renews && !request.withdrawn);
  }
}
