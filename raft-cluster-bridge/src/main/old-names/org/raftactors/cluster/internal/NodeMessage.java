package org.raftactors.cluster.internal;

/** Copied serialization bindings use this name. Nothing implements it. */
interface NodeMessage {}
