package org.raftactors.internal.actor.machine.host;

import static org.raftactors.PlainCodecs.TEXT;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.StorageFailure;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.Ledger;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.actor.machine.answering.HostAnswers;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.applying.BatchBudget;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.ChangedKeys;
import org.raftactors.internal.actor.machine.applying.CommandCalls;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.actor.machine.applying.ExactlyOnceApplier;
import org.raftactors.internal.actor.machine.applying.Undecodable;
import org.raftactors.internal.actor.machine.evaluating.Evaluation;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.post.IdRows;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The real evaluation and the real table on the test's thread. The rows are a counter, which each
 * command raises and returns. The commands "throw" and "foreign" fail after that.
 */
final class RecordingReplica implements Recorder {

  static final PartitionId PARTITION = new PartitionId(1);
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final PartitionSettings SETTINGS =
      PartitionSettings.of(
          ConfigFactory.parseString(
                  "raft-actors.partition { read-journal-plugin-id = none, snapshot-directory ="
                      + " unused }")
              .withFallback(ConfigFactory.defaultReference()));

  private static final Object NO_CALLS =
      Proxy.newProxyInstance(
          StoredCalls.class.getClassLoader(),
          new Class<?>[] {StoredCalls.class},
          (proxy, mayExist, arguments) -> false);

  final List<LogEntry> log = new ArrayList<>();
  final Ids ids = new Ids(new HashMap<>());

  /** The index of the state that the leader has read, as each redone command was told it. */
  final List<Long> evaluatedAfter = new ArrayList<>();

  /** The size of the message of the command "send". */
  int messageBytes;

  boolean records = true;
  boolean ownsKeys = true;
  boolean hasMarks;

  Object waiter = "nobody";
  long counter;
  long millis;

  /** The time since the last entry, as the leader has measured it. */
  long quietMillis;

  long nanosOfACommand;
  long nanos;
  long admittedAt;
  long evaluatedAt;
  private final Post post =
      (Post)
          Proxy.newProxyInstance(
              Post.class.getClassLoader(),
              new Class<?>[] {Post.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "admits" -> ownsKeys;
                    case "hasMarksOf" -> hasMarks;
                    case "calls" -> NO_CALLS;
                    default -> null;
                  });
  private final Ledger bare = new Ledger();
  private final CommandCalls<String, String> calls;
  private final ExactlyOnceApplier<String, String> applier;

  RecordingReplica(ActorSystem<?> system) {
    var blueprint =
        new ReplicaBlueprint<>(
            SETTINGS,
            new ReplicaSpec("c", PARTITION, ONE, List.of(ONE)),
            new Codecs<>(TEXT, TEXT, TEXT),
            partition -> bare,
            failure -> false,
            ReplicaEnvironment.standard(ProcessEnvironment.real()));
    var start =
        RecoveredStateMachine.of(
            blueprint,
            new Tenancies().request(system, blueprint),
            DurableState.initial(SnapshotBase.initial(Configuration.ofVoters(List.of(ONE)))));
    start.tenancy().attach(post, this);
    var progress = new UnansweredRequests().progress();
    calls =
        new CommandCalls<>(
            blueprint, progress, new ChangedKeys<>(blueprint.codecs(), false), system);
    applier =
        new ExactlyOnceApplier<>(
            start,
            calls,
            new HostAnswers<>(blueprint, start.traits(), system, progress),
            progress,
            system);
  }

  ExactlyOnceState state() {
    return applier.state();
  }

  /** Lets time pass that the leader measures. */
  void idle(long duration) {
    millis += duration;
    quietMillis += duration;
  }

  List<Payload> evaluate(List<Payload> requests) {
    List<LogEntry> entries = new ArrayList<>();
    requests.forEach(each -> entries.add(entry(entries.size(), each)));
    Round round =
        new Round(
            entries,
            new ArrayList<@Nullable Object>(Collections.nCopies(entries.size(), waiter)),
            Collections.nCopies(entries.size(), admittedAt),
            Long.MAX_VALUE,
            false,
            0);
    return new Evaluation<>(
            round,
            new Clock(),
            quietMillis,
            new EntryContext(PARTITION, entries.get(0)),
            applier,
            calls,
            this,
            post,
            false)
        .run(BatchBudget.withoutNode(), evaluatedAt, place -> true);
  }

  private LogEntry entry(int ahead, Payload payload) {
    return new LogEntry(log.size() + 1L + ahead, 1, millis, EntryKind.HOSTED, payload);
  }

  Applied<String> apply(Payload payload) {
    LogEntry entry = entry(0, payload);
    log.add(entry);
    quietMillis = 0;
    try {
      return applier.apply(bare, new EntryContext(PARTITION, entry), entry, null);
    } catch (Undecodable e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public boolean records() {
    return records;
  }

  @Override
  public void redo(ApplyContext context, byte[] changes) {
    evaluatedAfter.add(((BatchContext) context).evaluatedAfter().orElseThrow());
    Changes.read(
        changes,
        (kind, key, name, value) -> {
          if (Long.parseLong(TEXT.decode(value, 0, value.length)) != ++counter) {
            throw new AssertionError(
                "entry " + context.index() + " rests on a write that never happened");
          }
        });
  }

  @Override
  public void reportChanges(@Nullable LongConsumer keys) {
    throw new UnsupportedOperationException("no test of this replica watches a key");
  }

  @Override
  public void changeIds(ApplyContext context, Consumer<IdRows> change) {
    change.accept(ids);
  }

  @Override
  public Suspension.Summary suspensions() {
    return Suspension.Summary.NONE;
  }

  @Override
  public @Nullable Suspension suspensionOf(String key) {
    return null;
  }

  @Override
  public Draft draft(ValueCheck check) {
    return new Counting();
  }

  private final class Counting implements Draft {
    private final Ids copy = new Ids(new HashMap<>(ids.rows));
    private long count = counter;
    private long before;

    @Override
    public void beginEntry() {
      before = count;
    }

    @Override
    public Object run(ApplyContext context, Object command, boolean hasCaller, Changes changes) {
      nanos += nanosOfACommand;
      changes.add(Changes.Kind.PUT, TEXT.encode("k"), TEXT.encode("n"), TEXT.encode("" + ++count));
      return switch ((String) command) {
        case "throw" -> throw new ArithmeticException("secret");
        case "send" -> {
          byte[] mark = new byte[changes.takesMark() ? 32 : 0];
          changes.add(
              Changes.Kind.SEND, TEXT.encode("k"), new byte[1], new byte[messageBytes], mark);
          yield "sent";
        }
        case "foreign" -> throw new KeyNotOwnedException("other");
        case "storage" ->
            throw new IllegalStateException(new StorageFailure("disk", new RuntimeException()));
        default -> "" + count;
      };
    }

    @Override
    public void watch(RunningCommand command) {}

    @Override
    public void undoEntry() {
      count = before;
    }

    @Override
    public IdRows ids() {
      return copy;
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  record Ids(Map<List<Object>, byte[]> rows) implements IdRows {
    @Override
    public byte @Nullable [] get(int section, long position, byte[] name) {
      return rows.get(List.of(section, position, HexFormat.of().formatHex(name)));
    }

    @Override
    public void put(int section, long position, byte[] name, byte[] value) {
      rows.put(List.of(section, position, HexFormat.of().formatHex(name)), value);
    }

    @Override
    public void drop(int sections) {
      rows.keySet().removeIf(address -> (sections & (1 << (int) address.get(0))) != 0);
    }
  }

  private final class Clock implements ReplicaClock {
    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallClockMillis() {
      return millis;
    }
  }
}
