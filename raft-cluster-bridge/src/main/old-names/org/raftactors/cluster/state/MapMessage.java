package org.raftactors.cluster.state;

/** Copied serialization bindings use this name. Nothing implements it. */
interface MapMessage {}
