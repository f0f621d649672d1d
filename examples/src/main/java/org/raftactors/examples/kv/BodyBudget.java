package org.raftactors.examples.kv;

/**
 * Bounds the memory that the bodies of all requests and responses take together. A second budget
 * does the same for {@link RequestHeads}. Only the server's one event loop touches it.
 */
final class BodyBudget {

  /** Smaller bodies always pass: the number of connections bounds them. */
  static final int SMALL_BYTES = 4 << 10;

  private final long maxBytes;
  private final int smallBytes;
  private long usedBytes;

  /**
   * Makes a budget of which nothing is used.
   *
   * @param smallBytes size up to which a share always passes, and is not counted
   */
  BodyBudget(long maxBytes, int smallBytes) {
    this.maxBytes = maxBytes;
    this.smallBytes = smallBytes;
  }

  /** Leaves room for the copies of a value on its way into the log. */
  static BodyBudget ofHeap(int smallBytes) {
    return new BodyBudget(Runtime.getRuntime().maxMemory() / 16, smallBytes);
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
      return bytes <= smallBytes || ofOthers == 0 || ofOthers + bytes <= maxBytes;
    }

    /** Tells whether its body is one of several large ones. */
    boolean competes() {
      return heldBytes > 0 && usedBytes > heldBytes;
    }

    /** Sets the size of its body, 0 if it has none. */
    void hold(long bytes) {
      long counted = bytes <= smallBytes ? 0 : bytes;
      usedBytes += counted - heldBytes;
      heldBytes = counted;
    }
  }
}
