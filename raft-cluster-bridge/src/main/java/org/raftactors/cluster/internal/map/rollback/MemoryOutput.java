package org.raftactors.cluster.internal.map.rollback;

/** Requests of the memory of stores to the actor around it. */
public sealed interface MemoryOutput {

  /**
   * Make these notes durable in place of the ones before, then say so. Never two at a time, but the
   * same again if they may not have been written.
   *
   * @param notes all of them
   */
  record Write(NodeNotes notes) implements MemoryOutput {}

  /** The replicas may start now: vote, campaign and acknowledge. */
  record Begin() implements MemoryOutput {}

  /** The replicas may go on to promise things, after a standstill of the process. */
  record GoOn() implements MemoryOutput {}

  /**
   * Stop the replicas at once: a reason to refuse the node follows when it is durable.
   *
   * @param reason the problem and its remedy
   */
  record Halt(String reason) implements MemoryOutput {}

  /**
   * This node must not take part: stop.
   *
   * @param reason the problem and its remedy
   */
  record Refuse(String reason) implements MemoryOutput {}

  /**
   * Something is wrong at another node. Repeated with each of its hellos.
   *
   * @param node the other node
   * @param text the problem and its remedy
   */
  record Warn(String node, String text) implements MemoryOutput {}
}
