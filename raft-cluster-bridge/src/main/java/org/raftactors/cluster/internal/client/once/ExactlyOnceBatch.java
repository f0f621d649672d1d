package org.raftactors.cluster.internal.client.once;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.routing.WriteWay;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/** Copies that left in one message. Changed by its pipeline only. */
final class ExactlyOnceBatch {
  final ReplicaId to;
  final long sentAt;
  final long bytes;
  private final List<@Nullable Copy<ExactlyOnceCall>> copies;
  private int unanswered;

  /** Id by which its answers find it; 0 if it has none. */
  long id;

  /** Gives back its room on the way to the replica. The sender's. */
  WriteWay.Sent sent = WriteWay.Sent.NOTHING;

  ExactlyOnceBatch(List<Copy<ExactlyOnceCall>> copies, long bytes, ReplicaId to, long sentAt) {
    this.copies = new ArrayList<>(copies);
    this.unanswered = copies.size();
    this.bytes = bytes;
    this.to = to;
    this.sentAt = sentAt;
  }

  /** Takes out the copy that an answer is for; null if there is none, so none counts twice. */
  @Nullable Copy<ExactlyOnceCall> take(int index) {
    Copy<ExactlyOnceCall> copy =
        index >= 0 && index < copies.size() ? copies.set(index, null) : null;
    if (copy != null) {
      unanswered--;
    }
    return copy;
  }

  /** Returns the traces of a copy that has no answer yet. */
  Traces tracesAt(int index) {
    return Traces.of(Objects.requireNonNull(copies.get(index)).entry().body());
  }

  /** Returns the ends of all copies, none of which may have its answer yet. */
  List<Until> ends() {
    List<Until> ends = new ArrayList<>(copies.size());
    for (Copy<ExactlyOnceCall> copy : copies) {
      ends.add(Objects.requireNonNull(Objects.requireNonNull(copy).request().tag()).until);
    }
    return ends;
  }

  int unanswered() {
    return unanswered;
  }

  /** Tells whether an answer could still end a request. */
  boolean isAwaited() {
    return copies.stream().anyMatch(copy -> copy != null && copy.request().isOpen());
  }
}
