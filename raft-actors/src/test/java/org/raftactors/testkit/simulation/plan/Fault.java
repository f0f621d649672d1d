package org.raftactors.testkit.simulation.plan;

/**
 * Something that goes wrong, and ends by itself.
 *
 * @param at when it begins
 * @param kind kind of fault
 * @param target the number of the replica that it hits, {@link #LEADER} for whoever leads then
 * @param duration duration in virtual nanoseconds
 * @param seed for what else it has to choose
 */
public record Fault(long at, Kind kind, int target, long duration, long seed) {

  /** Hits whoever leads. */
  public static final int LEADER = -1;

  /** Kinds of faults. {@link #TRANSFER} and {@link #MEMBERS} are requests, planned like faults. */
  public enum Kind {
    /** The process is killed, and started again. */
    CRASH,
    /** The replica is stopped in good order, and started again. */
    STOP,
    /** The power fails: all are killed, and started again. */
    POWER_LOSS,
    /** The process does not run. */
    PAUSE,
    /** The clock jumps ahead; the process has not noticed that it was suspended. */
    JUMP,
    /** No message reaches or leaves the replica. */
    ISOLATE,
    /**
     * For longer than others need for an election, messages from and to the replica are lost or
     * come late, and so do its timers: it does not notice. Meanwhile it is asked.
     */
    UNAWARE,
    /**
     * The replica is cut off until others have elected, and asked meanwhile; its disk hangs
     * perhaps. Soon after it is back, leadership is to be handed over to it.
     */
    DEPOSE,
    /**
     * Leadership is to be handed over, and while that is under way something happens to one of
     * both.
     */
    BROKEN_TRANSFER,
    /**
     * The replica falls silent, and all answers come later than others care to wait for their
     * election.
     */
    LATE_ELECTION,
    /** Leadership is handed over, and back; a part of all answers comes late, up to after that. */
    REELECTION,
    /** No message reaches the replica. */
    DEAF,
    /** No message leaves the replica. */
    MUTE,
    /** One link loses everything, in one direction. */
    CUT,
    /** Two sides that do not reach each other. */
    PARTITION,
    /** Two sides that reach the replica, but not each other. */
    BRIDGE,
    /** Each reaches its neighbours only. */
    RING,
    /** All links to the replica hold messages back until the end. */
    CLOG,
    /** The disk answers no write. */
    HANG,
    /** The disk takes ten times as long. */
    SLOW_DISK,
    /** The next write fails. */
    FAILED_SYNC,
    /** The state machine does nothing. */
    SLOW_MACHINE,
    /** Leadership is to be handed over. */
    TRANSFER,
    /** Other members are wanted. Controllers ask for them as often as the duration says. */
    MEMBERS
  }

  @Override
  public String toString() {
    String who = target == LEADER ? "the leader" : "r" + (target + 1);
    return at / 1_000 + "us " + kind + " " + who + " for " + duration / 1_000 + "us";
  }
}
