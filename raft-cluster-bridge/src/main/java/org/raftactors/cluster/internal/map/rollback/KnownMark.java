package org.raftactors.cluster.internal.map.rollback;

/**
 * The furthest mark that a node remembers of another node's store.
 *
 * @param node the other node
 * @param store the id of its store
 * @param mark position of that store
 * @param address of the actor system that said so
 */
public record KnownMark(String node, String store, StoreMark mark, String address) {}
