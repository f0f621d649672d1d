package org.raftactors.internal.actor.machine;

/** The storage has found damage in what is stored for a replica, whoever was reading. */
public final class LogDamaged extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public LogDamaged(String what) {
    super(what);
  }
}
