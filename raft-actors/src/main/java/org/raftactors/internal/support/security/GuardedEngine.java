package org.raftactors.internal.support.security;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An engine that Pekko's TLS stage can drive safely, whatever the other side sends. That stage
 * relies on two rules that the interface does not state.
 *
 * <p>First, the stage never enlarges its input buffer, and retries forever if a record does not
 * fit. The JDK tolerates records of twice the size that TLS allows, so this class checks the length
 * of each record.
 *
 * <p>Second, the stage calls the engine again from within its handler of an exception, for as long
 * as the engine is open and data is waiting. A stack overflow would end the JVM, so a refusal by
 * this class closes the engine, and every failure discards the waiting data.
 */
class GuardedEngine extends ForwardingEngine {

  /** The longest payload of a record in TLS 1.3 (RFC 8446, section 5.2). */
  static final int TLS_13_RECORD_BYTES = (1 << 14) + 256;

  /** The longest payload of a record in TLS 1.2 (RFC 5246, section 6.2.3). */
  static final int TLS_12_RECORD_BYTES = (1 << 14) + 2048;

  private static final byte ALERT_RECORD = 21;
  private static final byte HANDSHAKE_RECORD = 22;
  private static final int HEADER_BYTES = 5;

  private final int longestRecord;

  /** True once the first byte has been checked. Owned by the thread that unwraps. */
  private boolean heard;

  private volatile @Nullable String refusal;

  GuardedEngine(SSLEngine engine, int longestRecord) {
    super(engine);
    this.longestRecord = longestRecord;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    try {
      requireAccepted();
      return checked(engine.wrap(sources, offset, length, target));
    } catch (SSLException e) {
      for (int i = offset; i < offset + length; i++) {
        sources[i].position(sources[i].limit());
      }
      failed(e);
      throw e;
    }
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    try {
      requireAccepted();
      checkHeader(source);
      return checked(engine.unwrap(source, targets, offset, length));
    } catch (SSLException e) {
      source.position(source.limit());
      failed(e);
      throw e;
    }
  }

  /** The JDK consumes whole records only, so the input of an open engine begins with a header. */
  private void checkHeader(ByteBuffer source) throws SSLException {
    if (!source.hasRemaining() || engine.isInboundDone()) {
      return;
    }
    int start = source.position();
    // The JDK would read other first bytes as a header of SSL 2, whose length is somewhere else.
    if (!heard && source.get(start) != HANDSHAKE_RECORD && source.get(start) != ALERT_RECORD) {
      throw refuse(RefusalReason.PLAIN_TEXT, "the other side does not speak TLS");
    }
    heard = true;
    if (source.remaining() >= HEADER_BYTES) {
      int length =
          (Byte.toUnsignedInt(source.get(start + 3)) << 8)
              | Byte.toUnsignedInt(source.get(start + 4));
      if (length > longestRecord) {
        throw refuse(
            RefusalReason.HANDSHAKE,
            "the other side has sent a record of more than the %d bytes that TLS allows"
                .formatted(longestRecord));
      }
    }
  }

  /** Closes this engine for good, and returns the exception to throw. */
  SSLException refuse(RefusalReason reason, String detail) {
    refusal = detail;
    return new SSLException(detail);
  }

  /** Throws if the connection must carry nothing more. Called before each record. */
  void requireAccepted() throws SSLException {
    String detail = refusal;
    if (detail != null) {
      throw new SSLException(detail);
    }
  }

  /** Lets a subclass inspect the result of each successful call. */
  SSLEngineResult checked(SSLEngineResult result) throws SSLException {
    return result;
  }

  /** Lets a subclass report a failure before it is thrown. */
  void failed(SSLException failure) {}

  @Override
  public boolean isInboundDone() {
    return refusal != null || engine.isInboundDone();
  }

  @Override
  public boolean isOutboundDone() {
    return refusal != null || engine.isOutboundDone();
  }
}
