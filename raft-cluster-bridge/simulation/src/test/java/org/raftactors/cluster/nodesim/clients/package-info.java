/**
 * The requests of the simulated applications.
 *
 * <p>The clients use plain writes, sessions, request ids, tickets, timers, reads, flows,
 * projections and backups. A command is never applied if all its attempts were rejected, its ticket
 * was rolled back or expired, or its timer was cancelled. In a calm, due timers must fire before
 * any client writes.
 */
package org.raftactors.cluster.nodesim.clients;
