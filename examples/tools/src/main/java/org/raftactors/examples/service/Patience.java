package org.raftactors.examples.service;

/** How long callers wait, and how often they try. All attempts of a request have one id. */
public enum Patience {
  /** Retries until the request is decided. The load fails if that takes five minutes. */
  PATIENT(40_000, 300_000, Integer.MAX_VALUE, 20),

  /** Gives up after three attempts or two seconds. */
  IMPATIENT(1_000, 2_000, 3, 200);

  /** An attempt that takes this long closes its connection, and the next follows at once. */
  final int timeoutMillis;

  final int deadlineMillis;
  final int attempts;

  /** The mean pause after any other failure. */
  final int pauseMillis;

  Patience(int timeoutMillis, int deadlineMillis, int attempts, int pauseMillis) {
    this.timeoutMillis = timeoutMillis;
    this.deadlineMillis = deadlineMillis;
    this.attempts = attempts;
    this.pauseMillis = pauseMillis;
  }
}
