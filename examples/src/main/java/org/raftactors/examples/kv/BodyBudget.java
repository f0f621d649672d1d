package org.raftactors.examples.kv;

/**
 * Bounds the memory that the bodies of all requests and responses take together. Only the server's
 * one event loop touches it.
 */
final class BodyBudget {

  /** Smaller bodies always pass: the number of connections bounds them. */
  static final int SMALL_BYTES = 4 << 10;

  private final long maxBytes;
  private long usedBytes;

  BodyBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Leaves room for the copies of a value on its way into the log. */
  static BodyBudget ofHeap() {
    return new BodyBudget(Runtime.getRuntime().maxMemory() / 16);
  }

  Share newShare() {
    return new Share();
  }

  /** The part of one connection, which has one body at a time. */
  final class Share {
    private long heldBytes;

    /** Tells whether its body may have that size. The only large body may have any. */
    boolean hasRoomFor(long bytes) {
      long ofOthers = usedBytes - heldBytes;
      return bytes <= SMALL_BYTES || ofOthers == 0 || ofOthers + bytes <= maxBytes;
    }

    /** Tells whether its body is one of several large ones. */
    boolean competes() {
      return heldBytes > 0 && usedBytes > heldBytes;
    }

    /** Sets the size of its body, 0 if it has none. */
    void hold(long bytes) {
      long counted = bytes <= SMALL_BYTES ? 0 : bytes;
      usedBytes += counted - heldBytes;
      heldBytes = counted;
    }
  }
}
