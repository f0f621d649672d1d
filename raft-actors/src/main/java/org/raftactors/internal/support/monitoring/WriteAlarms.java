package org.raftactors.internal.support.monitoring;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/** What the replicas of an actor system have noticed about the writes of their commands. */
public final class WriteAlarms implements Extension {

  /** It exceeds the pause between two attempts at a failing timer or message. */
  private static final Duration QUIET = Duration.ofMinutes(5);

  private static final int MOST_NAMED = 16;
  private static final int LONGEST_KEY = 256;

  /** So many stack frames tell two bugs apart, even if a library throws for both of them. */
  private static final int FRAMES_OF_A_PLACE = 8;

  /**
   * A series of exceptions of one class, with the partitions and the classes of commands that have
   * had the latest of them.
   *
   * @param quotedKey the key of the latest command, unless the codecs name none or it is too long
   */
  public record Failures(
      String exception,
      long count,
      List<PartitionId> partitions,
      long lastNanos,
      Optional<List<String>> commands,
      Optional<String> quotedKey) {}

  private static final class Id extends ExtensionId<WriteAlarms> {
    @Override
    public WriteAlarms createExtension(ActorSystem<?> system) {
      return new WriteAlarms(
          ProcessEnvironment.of(system)::nanoTime,
          new ThrottledLog(LoggerFactory.getLogger(WriteAlarms.class)));
    }
  }

  private static final Id ID = new Id();

  private final LongAdder refusedEntries = new LongAdder();
  private final LongAdder failedCommands = new LongAdder();
  private final LongAdder voidEntries = new LongAdder();
  private final AtomicBoolean metBareCommand = new AtomicBoolean();
  private volatile String lastWriteDifference = "";

  private final ThrottledLog log;

  /** Each id gets a line of its own, which must not use up the places of the stack traces. */
  private final ThrottledLog idLog = new ThrottledLog(LoggerFactory.getLogger(WriteAlarms.class));

  private final Map<String, Failures> failures = new LinkedHashMap<>();
  private final LongSupplier nanos;

  WriteAlarms(LongSupplier nanos, ThrottledLog log) {
    this.nanos = nanos;
    this.log = log;
  }

  /** Gives the alarms of an actor system. */
  public static WriteAlarms get(ActorSystem<?> system) {
    return system.registerExtension(ID);
  }

  /** Notes a bare command in the log of a recording replica, and returns true the first time. */
  public boolean isFirstBareCommand() {
    return !metBareCommand.get() && !metBareCommand.getAndSet(true);
  }

  /** Notes that replicas have computed different writes. */
  public void writesDiffer(String description) {
    lastWriteDifference = description;
  }

  /** {@return the last alarm about replicas that computed different writes; empty without one} */
  public String lastWriteDifference() {
    return lastWriteDifference;
  }

  /** Counts an entry that was refused for a key that its partition does not own. */
  public void refused() {
    refusedEntries.increment();
  }

  /** {@return the number of times that a replica has refused an entry} */
  public long refusedEntries() {
    return refusedEntries.sum();
  }

  /** Counts and logs a command that has thrown at a recording leader. */
  public void commandFailed(
      PartitionId partition,
      String command,
      Optional<String> key,
      String idHash,
      Throwable thrown) {
    failedCommands.increment();
    String exception = thrown.getClass().getName();
    note(partition, command, key.filter(it -> it.length() <= LONGEST_KEY), exception);
    var place = Stream.of(thrown.getStackTrace()).limit(FRAMES_OF_A_PLACE).toList();
    log.about(List.of(place, command))
        .error(
            "{} rejects a command as command-failed, and has undone its writes. The command is a"
                + " {}{}, and its key is {}",
            partition,
            command,
            LoggedIds.suffix(idHash),
            key.map(LogText::redactKey).orElse("not named by the codecs"),
            LogText.redact(thrown));
    if (!idHash.isEmpty()) {
      idLog
          .about(idHash)
          .info(
              "{} has had a {}{} fail with {}",
              partition,
              command,
              LoggedIds.suffix(idHash),
              exception);
    }
  }

  private synchronized void note(
      PartitionId partition, String command, Optional<String> key, String exception) {
    if (recentFailures().size() == MOST_NAMED && !failures.containsKey(exception)) {
      failures.remove(failures.keySet().iterator().next());
    }
    Failures before = failures.remove(exception);
    var partitions = latest(partition, before == null ? List.of() : before.partitions);
    var commands = latest(command, before == null ? List.of() : before.commands.orElseThrow());
    long count = before == null ? 1 : before.count + 1;
    failures.put(
        exception,
        new Failures(
            exception,
            count,
            partitions,
            nanos.getAsLong(),
            Optional.of(commands),
            key.map(LogText::key)));
  }

  private static <T> List<T> latest(T newest, List<T> earlier) {
    return Stream.concat(Stream.of(newest), earlier.stream()).distinct().limit(MOST_NAMED).toList();
  }

  /** {@return the series that have had an exception within the last five minutes} */
  public synchronized List<Failures> recentFailures() {
    long now = nanos.getAsLong();
    failures.values().removeIf(each -> now - each.lastNanos >= QUIET.toNanos());
    return List.copyOf(failures.values());
  }

  public long failedCommands() {
    return failedCommands.sum();
  }

  /** Counts a recorded entry that had no effect, because of a wrong forecast in its round. */
  public void voided() {
    voidEntries.increment();
  }

  public long voidEntries() {
    return voidEntries.sum();
  }
}
