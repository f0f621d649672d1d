package org.raftactors.examples.chaos;

import static org.raftactors.examples.embedding.AgingWarehouseNode.decode;
import static org.raftactors.examples.embedding.AgingWarehouseNode.encode;
import static org.raftactors.examples.warehouse.Protocol.CODECS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Declined;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Result;

/** Sends commands and queries to the warehouse until they are decided. Thread-safe. */
final class WarehouseClient implements AutoCloseable {

  private final ChaosOptions options;
  private final List<Place> places;
  private final IntPredicate serves;
  private final Map<Thread, AgingClient> clients = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong slowestMillis = new AtomicLong();

  WarehouseClient(ChaosOptions options, List<Place> places, IntPredicate serves) {
    this.options = options;
    this.places = places;
    this.serves = serves;
  }

  Result write(Command command) throws InterruptedException {
    return decide("POST /" + encode(CODECS.command(), command), "id-" + ids.incrementAndGet());
  }

  /** Sends a command that the warehouse has no reason to decline. */
  void require(Command command) throws InterruptedException {
    if (write(command) instanceof Declined declined) {
      throw new IllegalStateException(command + " got " + declined);
    }
  }

  <T extends Result> T read(Query query, Class<T> type) throws InterruptedException {
    Result result = decide("GET /" + encode(CODECS.query(), query), "");
    if (!type.isInstance(result)) {
      throw new IllegalStateException(query + " got " + result);
    }
    return type.cast(result);
  }

  private Result decide(String request, String id) throws InterruptedException {
    AgingClient client =
        clients.computeIfAbsent(
            Thread.currentThread(),
            any -> new AgingClient(options, places, serves, 0, slowestMillis));
    return decode(CODECS.result(), client.decide(request, id).text());
  }

  long slowestMillis() {
    return slowestMillis.get();
  }

  @Override
  public void close() {
    clients.values().forEach(AgingClient::close);
  }
}
