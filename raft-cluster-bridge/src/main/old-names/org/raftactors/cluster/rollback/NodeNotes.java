package org.raftactors.cluster.rollback;

/** Copied serialization bindings use this name. Nothing implements it. */
interface NodeNotes {}
