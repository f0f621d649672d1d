package org.raftactors.cluster.internal.operations.archive;

/**
 * The demands for a point that one archiver has got. A demand is met by a round that begins after
 * it has arrived. Its sender keeps the number of that round, so nothing grows here. Thread-safe.
 */
final class Demands {

  private final long id;
  private long round;
  private long basesWantedFrom;
  private long basesBegunIn;
  private long pointRound;
  private long basesRound;
  private long pointMillis;
  private String obstacle = "the archiver is still reading the store";
  private boolean isUrgent;

  /** Takes a number that no other archiver has. */
  Demands(long id) {
    this.id = id;
  }

  synchronized ArchiveMessage.Receipt answer(ArchiveMessage.Demand demand) {
    long from = demand.archiver() == id ? demand.round() : round + 1;
    basesWantedFrom = Math.max(basesWantedFrom, demand.newBases() ? from : 0);
    isUrgent |= pointRound < from;
    boolean isMet = (demand.newBases() ? basesRound : pointRound) >= from;
    return new ArchiveMessage.Receipt(id, from, isMet ? pointMillis : 0, obstacle);
  }

  /** Tells whether somebody has asked for a point since the last round. */
  synchronized boolean isUrgent() {
    return isUrgent;
  }

  /** Must be called before the pause. */
  synchronized void beginRound() {
    round++;
  }

  /** Tells whether new bases must begin now. */
  synchronized boolean beginBases() {
    boolean isWanted = basesBegunIn < basesWantedFrom && basesWantedFrom <= round;
    basesBegunIn = isWanted ? round : basesBegunIn;
    return isWanted;
  }

  synchronized void storedPoint(long millis, boolean hasDemandedBases) {
    pointMillis = millis;
    pointRound = round;
    basesRound = hasDemandedBases ? basesBegunIn : basesRound;
  }

  synchronized void waitsFor(String reason) {
    obstacle = reason;
    isUrgent = false;
  }
}
