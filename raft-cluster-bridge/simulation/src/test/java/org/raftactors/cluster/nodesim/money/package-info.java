/**
 * Accounts that send each other money, and the judge of their messages.
 *
 * <p>In all recording runs, and in two thirds of the other runs with state on disk, the clients
 * also make deposits and transfers between accounts, and a missing account sends a refund. These
 * runs have more splits, merges, restores and recoveries, and surges of transfers around their
 * steps. In half of their clusters, targets refuse some messages, which an operator then drops or
 * has delivered again. That operator also names pairs that are not stalled, and makes calls twice.
 * Each message must be applied at most once and in the order of its pair, and must arrive in a calm
 * without a lasting fault. At the end, no message may be stored, no pair may be stalled, and the
 * sum of all money must be exact, apart from the dropped messages. After a restore or a recovery,
 * the judge ({@code Money}) reads the numbers of each pair from the bytes of the first state. Each
 * node must report the pairs that do not fit by itself, an audit must list exactly these pairs, and
 * {@code redeliver} must bring them back to work.
 *
 * <p>In recording runs, the accounts also schedule commands ({@code Agenda}). A restored or
 * recovered cluster owes the commands that its first state has scheduled.
 *
 * <h2>Keys that end</h2>
 *
 * <p>Three <i>short-lived</i> accounts delete all their rows, and begin again. {@code
 * forget-pairs-after} is between 0.4 and 6 s, so their pairs are forgotten amid the faults, and
 * {@code Money} judges their messages like all others. At the end, the closed accounts must leave
 * no marks, unless these have the time of a clock that was ahead ({@code EndedKeys}). The lasting
 * accounts must keep their marks.
 *
 * <p>A message may stall as too old only after the restore of an uneven backup or a recovery. The
 * operator then looks into the target's bookings, and drops or confirms the message. The operator
 * drops no message of a short-lived account by mistake.
 */
package org.raftactors.cluster.nodesim.money;
