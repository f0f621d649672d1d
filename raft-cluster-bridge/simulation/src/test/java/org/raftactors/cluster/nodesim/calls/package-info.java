/**
 * Durable calls to a provider that fails, hangs, answers late and loses its answers. It may also
 * refuse one key or one node, and handlers may make outcomes of their interrupts.
 *
 * <p>In three quarters of the recording runs, accounts make calls, with and without deadlines, and
 * cancel some. Some outcomes are null, and some make a further call. The operators of all clusters
 * call {@code resume} at any time, and half of them only at the end of the run. In half of these
 * runs, a {@code CallOperator} pauses kinds and cancels calls. In a third, kinds have a rate.
 *
 * <p>{@code Handlers} judges the places and timeouts of each node, and {@code Starts} the rate and
 * the pauses of each cluster. {@code CallHistory} judges which calls are attempted, and how each
 * call ends, also after a stop or a cancellation. {@code CallLoad} demands that new calls end in a
 * calm, that {@code explain} names a backlog, and that the backlog drains after the faults. At the
 * end of half of the runs, {@code BadCustomers} demands that bad keys hold up no healthy key. A key
 * whose last attempt has failed need only get its turn, and {@code Retries} knows those keys.
 *
 * <p>Most recording schedules also have callers that wait with {@code readWhen} ({@code Waits}).
 *
 * <p>{@code CallScenariosTest} plays short schedules with the faults of the provider, a restore and
 * a recovery. In the release part {@code planted}, it must find each bug of {@code calls.txt}. If
 * the log shows that a bug needed several seeds, put the last one into the bug's line {@code seed}.
 * {@code AttemptScenariosTest} and {@code WaitingReadsTest} have directed cases with older
 * features, such as splits, sleep and snapshots.
 */
package org.raftactors.cluster.nodesim.calls;
