package org.raftactors.examples.chaos;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.raftactors.examples.billing.provider.Provider;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;

/** The payment provider of a run of billing. It mistreats some requests, and counts them all. */
final class FaultyProvider implements AutoCloseable {

  /** The time after which an idempotency key is forgotten. Its charge can still be found. */
  static final Duration MEMORY = Duration.ofSeconds(20);

  private final Records records = new Records(MEMORY, InstantSource.system());
  private final Random random;
  private final Set<String> paidBeforeRestore = new HashSet<>();
  private final Provider server;
  private boolean isOut;
  private long requests;
  private long repeatedAfterRestore;

  FaultyProvider(int port, long seed) throws IOException {
    this.random = new Random(seed);
    this.server = new Provider(port, records, this::treat);
  }

  private synchronized Mode treat(String key) {
    requests++;
    repeatedAfterRestore += paidBeforeRestore.remove(key) && !records.remembers(key) ? 1 : 0;
    int percent = random.nextInt(100);
    if (isOut) {
      return percent < 50 ? Mode.FAILS : percent < 75 ? Mode.HANGS : Mode.LOSES_ANSWERS;
    } else if (percent < 15) {
      return percent < 10 ? Mode.FAILS : percent < 12 ? Mode.HANGS : Mode.LOSES_ANSWERS;
    }
    return percent < 20 ? Mode.DECLINES : Mode.WORKS;
  }

  /** During an outage, no request gets an outcome, although some cards are charged. */
  synchronized void setOutage(boolean isOut) {
    this.isOut = isOut;
  }

  /** From now on, a request for a key that is already paid comes from the restored cluster. */
  synchronized void noteRestore() {
    records.paid().forEach(entry -> paidBeforeRestore.add(entry.key()));
  }

  synchronized long requests() {
    return requests;
  }

  /** Counts the paid keys for which the restored cluster has asked after they were forgotten. */
  synchronized long repeatedAfterRestore() {
    return repeatedAfterRestore;
  }

  Records records() {
    return records;
  }

  @Override
  public void close() {
    server.close();
  }
}
