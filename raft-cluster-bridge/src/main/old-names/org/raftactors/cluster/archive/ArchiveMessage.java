package org.raftactors.cluster.archive;

/** Copied serialization bindings use this name. Nothing implements it. */
interface ArchiveMessage {}
