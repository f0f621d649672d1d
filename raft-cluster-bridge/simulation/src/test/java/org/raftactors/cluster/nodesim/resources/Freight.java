package org.raftactors.cluster.nodesim.resources;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * The application of the heavy runs. It counts the commands of each key. Each request names its own
 * size, the rows that it writes and the size of its result.
 *
 * @param observer is told of each command and its count. The {@code Optional} keeps the store from
 *     warning of the simulation's fields
 */
record Freight(Optional<ObjLongConsumer<Freight.Order>> observer)
    implements DiskMachine<Freight.Order, Freight.Order, byte[]> {

  static final int KEYS = 8;
  static final int ROW_BYTES = 1 << 10;
  static final int MOST_ROWS = 8;

  /** A result begins with the count of its key, and repeats the last byte of its order's id. */
  static final int LEAST_RESULT = Long.BYTES;

  private static final int HEADER_BYTES = 4 * Integer.BYTES;

  /** Commands overwrite older rows, so that the whole state has about 1 MiB. */
  private static final int PLACES_OF_A_KEY = 16;

  /** A command or a query. Only its encoding has the padding. */
  record Order(int id, int keyNumber, int padding, int rows, int resultBytes) {
    String key() {
      return "f" + keyNumber;
    }
  }

  private static final Codec<Order> ORDER =
      new Codec<>() {
        @Override
        public byte[] encode(Order order) {
          ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + order.padding);
          out.putInt(order.id).putInt(order.keyNumber).putInt(order.rows);
          return out.putInt(order.resultBytes).array();
        }

        @Override
        public Order decode(byte[] bytes, int offset, int length) {
          ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
          return new Order(
              in.getInt(), in.getInt(), length - HEADER_BYTES, in.getInt(), in.getInt());
        }
      };

  static final Codecs<Order, Order, byte[]> CODECS = new Codecs<>(ORDER, ORDER, PlainCodecs.BYTES);

  @Override
  public byte[] apply(ApplyContext context, Order order, DiskState state) {
    Rows rows = state.of(order.key());
    long count = countIn(rows) + 1;
    rows.put("count", PlainCodecs.BYTES, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
    for (int row = 0; row < order.rows; row++) {
      rows.put(count % PLACES_OF_A_KEY + "/" + row, PlainCodecs.BYTES, new byte[ROW_BYTES]);
    }
    observer.orElseThrow().accept(order, count);
    return resultOf(order, count);
  }

  @Override
  public byte[] query(Order order, DiskState state) {
    return resultOf(order, countIn(state.of(order.key())));
  }

  private static long countIn(Rows rows) {
    return rows.get("count", PlainCodecs.BYTES).map(Freight::countIn).orElse(0L);
  }

  static long countIn(byte[] result) {
    return ByteBuffer.wrap(result).getLong();
  }

  static byte[] resultOf(Order order, long count) {
    byte[] result = new byte[order.resultBytes];
    Arrays.fill(result, (byte) order.id);
    return ByteBuffer.wrap(result).putLong(count).array();
  }
}
