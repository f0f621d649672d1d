package org.raftactors.cluster.internal.map.bootstrap;

/** Data that nodes send each other or store about themselves: written as CBOR. */
public interface NodeMessage {}
