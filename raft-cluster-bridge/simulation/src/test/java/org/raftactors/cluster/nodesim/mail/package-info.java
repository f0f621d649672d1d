/**
 * Mailboxes that write to each other through an outbox, and the judge of their messages.
 *
 * <p>An eighth of the runs on the heap have mailboxes. All messages must have been received and
 * settled in each calm without a lasting fault. After a restore or a recovery, the judge demands
 * only that no message is received twice, and that {@code redeliver} brings all pairs to rest.
 */
package org.raftactors.cluster.nodesim.mail;
