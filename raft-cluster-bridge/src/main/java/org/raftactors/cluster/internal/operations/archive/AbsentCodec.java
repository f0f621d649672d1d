package org.raftactors.cluster.internal.operations.archive;

import org.raftactors.Codec;

/** Stands in for the codecs of an application that a tool lacks. Only a bare command calls it. */
final class AbsentCodec implements Codec<Object> {

  static final class BareCommand extends RuntimeException {}

  @Override
  public byte[] encode(Object value) {
    throw new BareCommand();
  }

  @Override
  public Object decode(byte[] bytes, int offset, int length) {
    throw new BareCommand();
  }
}
