package org.raftactors.internal.commands.calls.attempts;

import org.raftactors.internal.commands.calls.PendingCall;

/**
 * Passes once through the calls of one key that wait on disk. It begins at a random id and goes
 * round, so that hopeless calls cannot hide the others from each new leader. Belongs to {@link
 * OldCalls}.
 */
final class KeyScan {

  final String key;
  final long position;

  /** The scan goes on with the first id that is not below this text. */
  String next;

  /** The id with which it goes on after the key's last call. */
  private String lowest;

  /** It ends at this id, once it has gone round. */
  private String end;

  private boolean hasGoneRound;

  KeyScan(PendingCall first, String random) {
    this.key = first.key();
    this.position = first.position();
    this.lowest = first.id();
    this.next = random.compareTo(lowest) > 0 ? random : lowest;
    this.end = next;
  }

  /** Makes the scan pass through all calls of its key from here on. */
  void repeat() {
    lowest = "";
    end = next;
    hasGoneRound = false;
  }

  /** Passes a call. Returns false if that is behind the key's last call, or ends the scan. */
  boolean passes(PendingCall call) {
    if (!call.key().equals(key) || (hasGoneRound && call.id().compareTo(end) >= 0)) {
      return false;
    }
    next = call.id() + " ";
    return true;
  }

  /** Goes on with the lowest id. Returns false if the scan has ended. */
  boolean goRound() {
    boolean goesOn = !hasGoneRound && lowest.compareTo(end) < 0;
    hasGoneRound = true;
    next = lowest;
    return goesOn;
  }
}
