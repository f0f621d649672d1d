package org.raftactors.internal.network.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.raftactors.core.membership.ReplicaId;

/** The bytes of a link's socket, plain or encrypted. One thread may read while another writes. */
interface Wire {

  /** {@return the socket, for selecting and closing} */
  SocketChannel channel();

  /** Makes a buffer of the kind that this wire is fastest with. */
  ByteBuffer allocate(int bytes);

  /**
   * Reads as {@link SocketChannel#read} does. If that fills the target, more may be there that the
   * socket does not report.
   */
  int read(ByteBuffer target) throws IOException;

  /** Takes bytes as {@link SocketChannel#write} does, but may keep some for {@link #flush}. */
  int write(ByteBuffer source) throws IOException;

  /** Returns true if the socket has got all bytes that were taken. */
  boolean flush() throws IOException;

  /** Returns false if the other end is known not to be the node of a replica. */
  boolean mayHost(long group, ReplicaId replica);

  /** Returns false if the other end is known not to be the node with this id. */
  default boolean mayBe(String node) {
    return true;
  }

  /**
   * Returns true if this node has a new certificate. The link is opened anew then, while remoting
   * stands in: else both would end together with the old certificate.
   */
  boolean isOutdated();

  /** A socket as it is. */
  record Plain(SocketChannel channel) implements Wire {

    @Override
    public ByteBuffer allocate(int bytes) {
      return ByteBuffer.allocateDirect(bytes);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      return channel.read(target);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      return channel.write(source);
    }

    @Override
    public boolean flush() {
      return true;
    }

    @Override
    public boolean isOutdated() {
      return false;
    }

    @Override
    public boolean mayHost(long group, ReplicaId replica) {
      return true;
    }
  }
}
