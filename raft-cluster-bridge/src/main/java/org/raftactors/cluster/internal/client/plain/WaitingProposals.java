package org.raftactors.cluster.internal.client.plain;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.raftactors.cluster.internal.client.routing.WriteWay;

/**
 * The proposals of a pipeline that wait to be sent, in the order of their numbers: first those that
 * were rejected, then those that were never sent, all of which have higher numbers.
 */
final class WaitingProposals {

  private final TreeMap<Long, PendingProposal> rejected = new TreeMap<>();
  private final ArrayDeque<PendingProposal> fresh = new ArrayDeque<>();
  private long bytes;

  boolean isEmpty() {
    return fresh.isEmpty() && rejected.isEmpty();
  }

  int size() {
    return fresh.size() + rejected.size();
  }

  /** Bytes that they take in messages. */
  long bytes() {
    return bytes;
  }

  /** One that was never sent, behind all others. */
  void add(PendingProposal proposal) {
    fresh.add(proposal);
    bytes += size(proposal);
  }

  /** One that is to be sent again, in its old place. */
  void putBack(PendingProposal proposal) {
    rejected.put(proposal.number, proposal);
    bytes += size(proposal);
  }

  /** Returns the proposal that leaves next. There must be one. */
  PendingProposal first() {
    return rejected.isEmpty() ? fresh.element() : rejected.firstEntry().getValue();
  }

  /**
   * Takes the first ones out: at least one, and no more than fit.
   *
   * @param most maximum number of proposals
   * @param maxBytes maximum size of all of them in bytes, unless it is one alone
   */
  List<PendingProposal> takeFirst(int most, long maxBytes) {
    List<PendingProposal> taken = new ArrayList<>();
    long takenBytes = 0;
    while (!isEmpty() && taken.size() < most) {
      PendingProposal next = first();
      if (!taken.isEmpty() && takenBytes + size(next) > maxBytes) {
        break;
      }
      if (rejected.isEmpty()) {
        fresh.remove();
      } else {
        rejected.pollFirstEntry();
      }
      taken.add(next);
      takenBytes += size(next);
    }
    bytes -= takenBytes;
    return taken;
  }

  /** Takes some out, in their order. */
  List<PendingProposal> takeIf(Predicate<PendingProposal> which) {
    List<PendingProposal> taken = new ArrayList<>();
    Predicate<PendingProposal> take = each -> which.test(each) && taken.add(each);
    rejected.values().removeIf(take);
    fresh.removeIf(take);
    taken.forEach(each -> bytes -= size(each));
    return taken;
  }

  private static long size(PendingProposal proposal) {
    return (long) proposal.command.length() + WriteWay.OVERHEAD_BYTES;
  }
}
