/** Mailboxes that write to each other through an outbox, and the judge of their messages. */
package org.raftactors.cluster.nodesim.mail;
