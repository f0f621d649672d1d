package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.ScrubReport;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** A modelled store as one actor system sees it. */
final class ModelStore implements RocksDbStore, StoreCleanup {

  private static final String MISSED_END =
      "The end of its log could not be read and was cut off: a write that a power cut interrupted,"
          + " or an acknowledged one that was damaged. It is kept in %s.";

  private final Object lock;
  private final ProcessEnvironment process;
  private final Executor dispatcher;
  private final StoreRules rules;
  private final Path directory;
  private final ModelWriter writer;
  private final String missedEnd;
  private volatile @Nullable ScrubReport lastScrub;

  ModelStore(
      StoreDevice device,
      ProcessEnvironment process,
      ClassicActorSystemProvider system,
      String configPath) {
    Config config = system.classicSystem().settings().config();
    this.lock = device.stores();
    this.process = process;
    this.dispatcher = system.classicSystem().dispatcher();
    this.rules = new StoreRules(config, configPath);
    Config own =
        config
            .getConfig(configPath)
            .withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH));
    this.directory = process.path(own.getString("directory")).toAbsolutePath().normalize();
    String mark = own.getString("mark-directory");
    Path markDirectory = mark.isBlank() ? directory : process.path(mark).toAbsolutePath();
    StoreFiles files = new StoreFiles(device.stores(), directory, markDirectory);
    this.missedEnd = MISSED_END.formatted(files.unreadableEnd());
    this.writer = new ModelWriter(device, process, rules, directory, files);
  }

  ModelWriter writer() {
    return writer;
  }

  /** Queues an operation. As in the real store, its answer comes on a dispatcher. */
  <T> CompletionStage<T> submit(Operation<T> operation) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    var unused =
        writer
            .submit(operation)
            .whenCompleteAsync(
                (result, failure) -> {
                  if (failure == null) {
                    answer.complete(result);
                  } else {
                    answer.completeExceptionally(failure);
                  }
                },
                dispatcher);
    return answer;
  }

  /** Queues an operation of a plugin, which only attaches callbacks that have a dispatcher. */
  <T> Future<T> submitForPlugin(Operation<T> operation) {
    return FutureConverters.asScala(writer.submit(operation));
  }

  /** The same for a plugin method without a result. */
  @SuppressWarnings("NullAway") // Null is the only value of Void.
  Future<Void> submitWithoutResult(Operation<Done> operation) {
    return submitForPlugin(operation)
        .map(done -> null, ExecutionContext.fromExecutor(Runnable::run));
  }

  /** Returns the operation that reads events after all earlier operations. */
  Operation<List<Stored>> reading(String persistenceId, long from, long to) {
    return Operation.read(
        contents -> {
          List<Stored> events = contents.events(persistenceId, from, to);
          writer.replayed(events.size());
          return events;
        });
  }

  static StoreVerdict verdictOf(RocksDbStoreException failure) {
    StoreVerdict.Kind kind =
        failure.reason() == Reason.CORRUPTED
            ? StoreVerdict.Kind.DAMAGED_FILES
            : StoreVerdict.Kind.UNKNOWN;
    return failure.verdict().orElse(new StoreVerdict(kind, String.valueOf(failure.getMessage())));
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public UUID storeId() {
    return locked(() -> lastKnown().storeId());
  }

  @Override
  public boolean newlyCreated() {
    synchronized (lock) {
      if (writer.lastKnown() == null) {
        throw whyNotOpen();
      }
      return writer.created();
    }
  }

  @Override
  public CompletionStage<Done> syncMark() {
    return submit(Operation.write(0, Session::requestMark));
  }

  @Override
  public OptionalLong syncedBatch() {
    synchronized (lock) {
      Batch last = writer.lastKnown();
      return last == null ? OptionalLong.empty() : OptionalLong.of(last.number());
    }
  }

  @Override
  public List<String> journals(String prefix) {
    return locked(() -> contents().journals(prefix));
  }

  @Override
  public StorePressure pressure() {
    return rules.pressure();
  }

  @Override
  public StoreVerdict verdict() {
    return locked(
        () ->
            writer.isOpen()
                ? new StoreVerdict(StoreVerdict.Kind.SOUND, writer.lacksEnd() ? missedEnd : "")
                : verdictOf(whyNotOpen()));
  }

  @Override
  public boolean mayLackItsEnd() {
    return locked(writer::lacksEnd);
  }

  @Override
  public void trustEnd() {
    synchronized (lock) {
      try {
        writer.trustEnd();
      } catch (IOException e) {
        throw rules.error(Reason.IO, "What was cut off a log cannot be deleted (" + e + ").");
      }
    }
  }

  @Override
  public Map<String, JournalDamage> damages() {
    return Map.of();
  }

  @Override
  public Optional<JournalDamage> damage(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public Runnable watchDamage(String persistenceId, Consumer<String> listener) {
    Runnable end = rules.watch(persistenceId, listener);
    StoreVerdict verdict = verdict();
    if (verdict.damaged()) {
      rules.tellWatchers(verdict.detail());
    }
    return end;
  }

  @Override
  public CompletionStage<ScrubReport> scrub() {
    return submit(Operation.read(contents -> scrubbed(contents, contents.persistenceIds())));
  }

  @Override
  public CompletionStage<ScrubReport> scrub(String persistenceId) {
    return submit(Operation.read(contents -> scrubbed(contents, List.of(persistenceId))));
  }

  private ScrubReport scrubbed(StoreContents contents, List<String> ids) {
    List<Stored> read = ids.stream().flatMap(id -> contents.events(id).stream()).toList();
    long bytes = read.stream().mapToLong(Stored::bytes).sum();
    ScrubReport report =
        new ScrubReport(true, ids.size(), read.size(), bytes, bytes, Duration.ZERO, Map.of());
    lastScrub = report;
    return report;
  }

  @Override
  public Optional<ScrubReport> scrubProgress() {
    return Optional.ofNullable(lastScrub);
  }

  @Override
  public Optional<RocksDbStoreException> whyUnavailable() {
    return locked(() -> Optional.ofNullable(writer.whyNotOpen()));
  }

  @Override
  public RocksDbCounters counters() {
    return locked(writer::counters);
  }

  /** The model keeps nothing of what is deleted. */
  @Override
  public Supplier<String> purge() {
    return () -> "";
  }

  @Override
  public CompletionStage<Done> deleteEventsTo(String persistenceId, long toSequenceNr) {
    return submit(Operation.write(0, session -> session.deleteEvents(persistenceId, toSequenceNr)));
  }

  @Override
  public CompletionStage<Done> deleteSnapshotsTo(String persistenceId, long toSequenceNr) {
    SnapshotSelection selection = new SnapshotSelection(0, toSequenceNr, 0, Long.MAX_VALUE);
    return submit(Operation.write(0, session -> session.deleteSnapshots(persistenceId, selection)));
  }

  @Override
  public CompletionStage<Done> forget(String persistenceId) {
    return submit(Operation.write(0, session -> session.forget(persistenceId, process.now())));
  }

  @Override
  public CompletionStage<Optional<Instant>> forgotten(String persistenceId) {
    return submit(Operation.read(contents -> contents.forgotten(persistenceId)));
  }

  private <T> T locked(Supplier<T> read) {
    synchronized (lock) {
      return read.get();
    }
  }

  private Batch lastKnown() {
    Batch last = writer.lastKnown();
    if (last == null) {
      throw whyNotOpen();
    }
    return last;
  }

  private StoreContents contents() {
    if (!writer.isOpen()) {
      throw whyNotOpen();
    }
    return lastKnown().contents();
  }

  private RocksDbStoreException whyNotOpen() {
    RocksDbStoreException failure = writer.whyNotOpen();
    return failure == null
        ? rules.error(Reason.UNAVAILABLE, "The store at " + directory + " is still opening.")
        : failure;
  }
}
