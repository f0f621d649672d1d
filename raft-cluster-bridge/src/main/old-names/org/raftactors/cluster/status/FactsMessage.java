package org.raftactors.cluster.status;

/** Copied serialization bindings use this name. Nothing implements it. */
interface FactsMessage {}
