package org.raftactors.internal.network.link;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.security.PeerEngine;

/**
 * TLS on a non-blocking socket. The thread that reads owns the incoming buffers. The outgoing one
 * is guarded by this object, since the reader has to answer updates of keys. Links end without a
 * closing alert: a frame that is cut off is never delivered.
 */
final class TlsWire implements Wire {

  /** Above the size of any record. */
  private static final int RECORD_BYTES = 17 << 10;

  /** Records that one system call moves, once the other side is known. */
  private static final int RECORDS = 8;

  private final SocketChannel channel;
  private final PeerEngine engine;

  // Ready to be read from.
  private ByteBuffer received = ByteBuffer.allocate(RECORD_BYTES).flip();
  private final ByteBuffer decrypted = ByteBuffer.allocate(RECORD_BYTES).flip();

  // Ready to be written to.
  private ByteBuffer unsent = ByteBuffer.allocate(RECORD_BYTES);

  private boolean begun;

  TlsWire(SocketChannel channel, PeerEngine engine) {
    this.channel = channel;
    this.engine = engine;
  }

  /**
   * Goes on with the handshake as far as the socket lets it. Computes for milliseconds.
   *
   * @return the operation of a {@link SelectionKey} to wait for; 0 if it is done
   */
  synchronized int handshake() throws IOException {
    if (!begun) {
      begun = true;
      engine.beginHandshake();
    }
    while (flush()) {
      if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        received = ByteBuffer.allocate(RECORDS * RECORD_BYTES).put(received).flip();
        unsent = ByteBuffer.allocate(RECORDS * RECORD_BYTES);
        return 0;
      }
      if (!serveEngine() && !decrypt()) {
        int read = receive();
        if (read < 0) {
          throw new EOFException("the other side has ended the TLS handshake");
        } else if (read == 0) {
          return SelectionKey.OP_READ;
        }
      }
    }
    return SelectionKey.OP_WRITE;
  }

  /** Does what the engine needs besides input; returns false if it needs nothing. */
  private boolean serveEngine() throws IOException {
    HandshakeStatus need = engine.getHandshakeStatus();
    if (need == HandshakeStatus.NEED_WRAP) {
      encrypt(ByteBuffer.allocate(0));
      flush(); // a rest goes with the next ping, at the latest
      return true;
    }
    Runnable task = need == HandshakeStatus.NEED_TASK ? engine.getDelegatedTask() : null;
    if (task != null) {
      task.run();
    }
    return task != null;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int start = target.position();
    boolean hasReceived = false; // only once, so that records without data cannot keep a loop here
    while (target.hasRemaining()) {
      if (decrypted.hasRemaining()) {
        int fits = Math.min(decrypted.remaining(), target.remaining());
        target.put(decrypted.array(), decrypted.position(), fits);
        decrypted.position(decrypted.position() + fits);
      } else if (!serveEngine() && !decrypt()) {
        if (hasReceived || target.position() > start) {
          break;
        }
        hasReceived = true;
        int read = receive();
        if (read <= 0) {
          return read;
        }
      }
    }
    return target.position() - start;
  }

  /** Decrypts a record; returns false if no whole one is there. */
  private boolean decrypt() throws IOException {
    if (!received.hasRemaining()) {
      return false;
    }
    Status status = engine.unwrap(received, decrypted.compact()).getStatus();
    decrypted.flip();
    if (status != Status.OK && status != Status.BUFFER_UNDERFLOW) {
      throw new SSLException("TLS takes no more input: " + status);
    }
    return status == Status.OK;
  }

  private int receive() throws IOException {
    if (!received.compact().hasRemaining()) {
      throw new SSLException("a record is longer than TLS allows");
    }
    int read = channel.read(received);
    received.flip();
    return read;
  }

  @Override
  public synchronized int write(ByteBuffer source) throws IOException {
    int start = source.position();
    while (flush() && source.hasRemaining()) {
      // Room for one record stays, for the reader.
      while (source.hasRemaining() && unsent.remaining() >= 2 * RECORD_BYTES) {
        if (encrypt(source) == 0) {
          throw new SSLException("TLS has stalled: " + engine.getHandshakeStatus());
        }
      }
    }
    return source.position() - start;
  }

  /** Makes a record, and returns its size. */
  private synchronized int encrypt(ByteBuffer source) throws SSLException {
    SSLEngineResult result = engine.wrap(source, unsent);
    if (result.getStatus() != Status.OK) {
      throw new SSLException("TLS takes no more output: " + result.getStatus());
    }
    return result.bytesProduced();
  }

  @Override
  public synchronized boolean flush() throws IOException {
    if (unsent.position() > 0) {
      channel.write(unsent.flip());
      unsent.compact();
    }
    return unsent.position() == 0;
  }

  /** Tells the other side of a failed handshake, if the socket takes that at once. */
  synchronized void sendAlert() throws IOException {
    engine.wrap(ByteBuffer.allocate(0), unsent);
    flush();
  }

  @Override
  public boolean isOutdated() {
    return engine.isOutdated();
  }

  @Override
  public boolean mayHost(long group, ReplicaId replica) {
    return engine.mayHost(group, replica);
  }

  @Override
  public boolean mayBe(String node) {
    return engine.mayBe(node);
  }

  /** On the heap: the JDK's ciphers work on arrays. */
  @Override
  public ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes);
  }

  @Override
  public SocketChannel channel() {
    return channel;
  }
}
