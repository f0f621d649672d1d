package org.raftactors.cluster.internal.client;

/**
 * Lets a framework mark the thread that will start the node later. A request of that thread would
 * wait for its whole deadline in vain, so it is rejected at once.
 */
public final class EarlyRequests {

  /** The detail of these rejections. It is set until the thread starts the node. */
  public static final ThreadLocal<String> ADVICE = new ThreadLocal<>();

  private EarlyRequests() {}
}
