package org.raftactors.internal.network.link;

import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * The TLS handshake of a link. Its steps run on other threads, so that they delay no open link; the
 * loop does not watch the socket meanwhile.
 *
 * @param loop runs tasks on the thread of the {@link LinkLoop}
 * @param done run by the loop after a success
 * @param failed run by the loop otherwise
 */
record Handshake(
    TlsWire wire,
    SelectionKey key,
    Executor worker,
    Executor loop,
    Runnable done,
    Consumer<Exception> failed) {

  /** Called by the loop, at first and whenever the socket is ready. */
  void proceed() {
    key.interestOps(0);
    try {
      worker.execute(this::step);
    } catch (RejectedExecutionException e) { // the actor system ends
      failed.accept(e);
    }
  }

  private void step() {
    try {
      int awaited = wire.handshake();
      loop.execute(() -> stepped(awaited));
    } catch (IOException | RuntimeException e) {
      try {
        wire.sendAlert();
      } catch (IOException | RuntimeException unsent) {
        e.addSuppressed(new IOException("the other side was not told", unsent));
      }
      loop.execute(() -> failed.accept(e));
    }
  }

  private void stepped(int awaited) {
    if (!key.isValid()) {
      return; // it took too long
    }
    try {
      if (awaited == 0) {
        done.run();
      } else {
        key.interestOps(awaited);
      }
    } catch (CancelledKeyException e) {
      failed.accept(e);
    }
  }
}
