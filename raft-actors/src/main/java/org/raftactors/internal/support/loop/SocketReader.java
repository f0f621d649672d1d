package org.raftactors.internal.support.loop;

/** Reads a socket for a loop. Only one thread at a time calls {@link #read}. */
public interface SocketReader {

  /** When the loop is to call the reader again. */
  enum Next {
    /** When the socket has new bytes. */
    WHEN_READABLE,
    /** In the next round, because the reader may hold bytes that the socket no longer reports. */
    AT_ONCE,
    /** Within a few milliseconds, and not because of new bytes, for which there is no room. */
    LATER
  }

  /** Reads a bounded amount and passes it on. It must not block, or run code of the application. */
  Next read();

  /**
   * Closes the socket. The loop calls it if {@link #read} has thrown, and when the loop ends, even
   * if a read still hangs.
   */
  void close();
}
