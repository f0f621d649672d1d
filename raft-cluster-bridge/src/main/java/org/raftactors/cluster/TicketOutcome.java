package org.raftactors.cluster;

/**
 * The fate of a {@link Ticket}. The first decision in the log counts; later ones get its outcome,
 * whatever they asked for.
 *
 * @param <R> results of the state machine
 */
public sealed interface TicketOutcome<R> {

  /**
   * The command was applied, at the place of its commit in the log.
   *
   * @param result result of the state machine
   * @param <R> results of the state machine
   */
  record Applied<R>(R result) implements TicketOutcome<R> {}

  /**
   * The ticket was rolled back, and its command is never applied.
   *
   * @param <R> results of the state machine
   */
  record RolledBack<R>() implements TicketOutcome<R> {}

  /**
   * Nobody decided in time, and the command is never applied.
   *
   * @param <R> results of the state machine
   */
  record Expired<R>() implements TicketOutcome<R> {}

  /**
   * The ticket was never prepared, or its outcome is forgotten: the command may have been applied.
   *
   * @param <R> results of the state machine
   */
  record NotFound<R>() implements TicketOutcome<R> {}
}
