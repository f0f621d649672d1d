package org.raftactors.cluster.node;

/** Copied serialization bindings use this name. Nothing implements it. */
interface FactsMessage {}
