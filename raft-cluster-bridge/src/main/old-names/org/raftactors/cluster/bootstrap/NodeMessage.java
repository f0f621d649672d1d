package org.raftactors.cluster.bootstrap;

/** Copied serialization bindings use this name. Nothing implements it. */
interface NodeMessage {}
