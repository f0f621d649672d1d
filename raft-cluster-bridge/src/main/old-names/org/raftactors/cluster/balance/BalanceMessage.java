package org.raftactors.cluster.balance;

/** Copied serialization bindings use this name. Nothing implements it. */
interface BalanceMessage {}
