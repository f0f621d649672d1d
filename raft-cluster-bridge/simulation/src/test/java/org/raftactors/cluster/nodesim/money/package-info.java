/** Accounts that send each other money, and the judge of their messages. */
package org.raftactors.cluster.nodesim.money;
