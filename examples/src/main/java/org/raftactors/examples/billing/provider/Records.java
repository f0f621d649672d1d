package org.raftactors.examples.billing.provider;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The provider's own records. The first entry of an idempotency key is final for as long as the key
 * is remembered. Afterwards a charge with that key takes the money again, but the entry can still
 * be found by its key, which is the caller's reference.
 */
public final class Records {

  /**
   * What the provider has done for one idempotency key.
   *
   * @param purpose what the charge is for, or {@link #CLOSED}
   */
  public record Entry(String key, String purpose, long cents, boolean paid) {
    @Override
    public String toString() {
      return key + " " + purpose + " " + cents + " " + (paid ? "paid" : "not-paid");
    }

    private static Entry parse(Path file, String line) {
      if (!line.matches("\\S+ \\S+ \\d{1,18} (not-)?paid")) {
        throw new IllegalArgumentException(
            file + " has the line '" + line + "', but needs KEY PURPOSE CENTS paid, or not-paid");
      }
      String[] words = line.split(" ", -1);
      return new Entry(words[0], words[1], Long.parseLong(words[2]), words[3].equals("paid"));
    }
  }

  /** The purpose of a key that was settled before any charge arrived. */
  public static final String CLOSED = "-";

  private static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Entry> lastOfKey = new HashMap<>();
  private final Map<String, Instant> decidedAt = new HashMap<>();
  private final Consumer<Entry> store;
  private final Duration memory;
  private final InstantSource clock;

  /** Creates records that are only on the heap. */
  public Records() {
    this(entry -> {}, FOR_EVER, InstantSource.system());
  }

  /** Creates records on the heap that forget each idempotency key after a time. */
  public Records(Duration memory, InstantSource clock) {
    this(entry -> {}, memory, clock);
  }

  private Records(Consumer<Entry> store, Duration memory, InstantSource clock) {
    this.store = store;
    this.memory = memory;
    this.clock = clock;
  }

  /** Opens records with a line for each entry, which survive a kill but not a power cut. */
  public static Records in(Path file) throws IOException {
    Records records = new Records(entry -> append(file, entry), FOR_EVER, InstantSource.system());
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        records.add(Entry.parse(file, line));
      }
    }
    return records;
  }

  private static void append(Path file, Entry entry) {
    try {
      Files.writeString(file, entry + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(Entry entry) {
    entries.add(entry);
    lastOfKey.put(entry.key(), entry);
    decidedAt.put(entry.key(), clock.instant());
  }

  /** Stores the entry unless its key is remembered, and returns the entry that counts. */
  public synchronized Entry decide(Entry entry) {
    if (remembers(entry.key())) {
      return find(entry.key()).orElseThrow();
    }
    store.accept(entry);
    add(entry);
    return entry;
  }

  /** Tells whether a charge with this key would get the earlier answer. */
  public synchronized boolean remembers(String key) {
    Instant since = decidedAt.get(key);
    return since != null && Duration.between(since, clock.instant()).compareTo(memory) < 0;
  }

  /** Returns the last entry with this reference, however old it is. */
  public synchronized Optional<Entry> find(String key) {
    return Optional.ofNullable(lastOfKey.get(key));
  }

  /** Returns the entry of a key. A key without one is closed, so that no late charge is paid. */
  public synchronized Entry settle(String key) {
    return find(key).orElseGet(() -> decide(new Entry(key, CLOSED, 0, false)));
  }

  /** Returns all entries, oldest first. */
  public synchronized List<Entry> all() {
    return List.copyOf(entries);
  }

  /** Returns the entries for which money was taken, oldest first. */
  public List<Entry> paid() {
    return all().stream().filter(Entry::paid).toList();
  }
}
