package org.raftactors.internal.commands.stream;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.LogEvent;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RangeChange;
import org.raftactors.RangeChangedException;
import org.raftactors.Token;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.runtime.BoxedUnit;

/**
 * Runs a {@link LogCursor} as a stage of a stream. Commands are decoded here, where no supervision
 * strategy can skip one that fails.
 *
 * @param <C> commands
 */
public final class LogSource<C> extends GraphStage<SourceShape<LogEvent<C>>> {
  private static final Logger LOG = LoggerFactory.getLogger(LogSource.class);
  private static final String TIMER = "deadline";

  /**
   * Time that later stages get for the last elements of a partition that is gone: once before the
   * stream fails, which empties their buffers, and once more before a leader's work is stopped.
   */
  private static final Duration SETTLING = Duration.ofSeconds(3);

  /** What a stream emits. */
  public enum Emits {
    /** Commands only. The stream fails where keys move. */
    COMMANDS,
    /** Commands, and changes of the key range. */
    CHANGES,
    /** For projections: also an element when the stream has passed entries without effect. */
    POSITIONS
  }

  private final Outlet<LogEvent<C>> out = Outlet.create("RaftLog.out");
  private final SourceShape<LogEvent<C>> shape = SourceShape.of(out);
  private final PartitionId partition;
  private final Optional<Token> start;
  private final Supplier<List<ActorRef<RaftPartition.Command>>> replicas;
  private final Function<FollowedCommand, C> decoder;
  private final boolean outcomes;
  private final Emits emits;
  private volatile boolean lacksReplica;

  /**
   * A stage that can be run many times.
   *
   * @param partition the partition
   * @param start position to begin behind; empty for the end of the committed log
   * @param replicas gives the present replicas, the preferred one first
   * @param decoder of the commands
   * @param outcomes true if the decoder needs senders and outcomes
   * @param emits the kinds of elements
   */
  public LogSource(
      PartitionId partition,
      Optional<Token> start,
      Supplier<List<ActorRef<RaftPartition.Command>>> replicas,
      Function<FollowedCommand, C> decoder,
      boolean outcomes,
      Emits emits) {
    this.partition = partition;
    this.start = start;
    this.replicas = replicas;
    this.decoder = decoder;
    this.outcomes = outcomes;
    this.emits = emits;
  }

  @Override
  public SourceShape<LogEvent<C>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /**
   * Tells whether the stream finds no replica that serves it. Use it for a stage that runs once.
   */
  public boolean lacksReplica() {
    return lacksReplica;
  }

  private LogEvent<C> decode(FollowedEntry entry) {
    Token token = new Token(partition, entry.generation(), entry.term(), entry.index());
    Instant time = Instant.ofEpochMilli(entry.millis());
    var senders = entry.outcomes().map(FollowedOutcomes::senders).orElse(List.of());
    var runs = entry.outcomes().map(FollowedOutcomes::runs).orElse(List.of());
    List<C> commands = new ArrayList<>(entry.commands().size());
    for (int i = 0; i < entry.commands().size(); i++) {
      var sender = Optional.ofNullable(senders.isEmpty() ? null : senders.get(i));
      var run = runs.isEmpty() ? null : runs.get(i);
      commands.add(
          decoder.apply(new FollowedCommand(token, i, time, entry.commands().get(i), sender, run)));
    }
    return new Committed<>(token, time, commands, entry.typeNames());
  }

  private final class Logic extends TimerGraphStageLogic
      implements LogCursor.Transport<ActorRef<RaftPartition.Command>> {
    // Set in preStart, since a stage has no actor system before.
    private ProcessEnvironment process;
    private String reader;
    private LogCursor<ActorRef<RaftPartition.Command>> cursor;
    private long timerAt;
    private boolean stalled;
    private long emittedIndex = start.map(Token::index).orElse(0L);
    private OptionalLong pushedAt = OptionalLong.empty();

    /** Not null once the partition is gone, and all that was fetched of its log is emitted. */
    private @Nullable PartitionGoneException gone;

    @SuppressWarnings("NullAway.Init")
    Logic() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              step();
            }
          });
    }

    @Override
    public void preStart() {
      process = ProcessEnvironment.of(materializer().system());
      reader = (emits == Emits.POSITIONS ? LogFeed.OF_A_PROJECTION : "") + process.randomUuid();
      cursor = new LogCursor<>(partition, start, this, process.nanoTime());
      openStreams().opened(partition);
      getStageActor(
          received -> {
            cursor.answered((FollowedPage) received._2(), process.nanoTime());
            step();
            return BoxedUnit.UNIT;
          });
      step();
    }

    @Override
    public void onTimer(Object key) {
      step();
    }

    @Override
    public void postStop() {
      OpenStreams streams = openStreams();
      if (gone != null && pushedAt.isPresent()) {
        process.delayed(SETTLING, Runnable::run).execute(() -> streams.closed(partition));
      } else {
        streams.closed(partition);
      }
      cursor.close();
    }

    private OpenStreams openStreams() {
      return OpenStreams.get(Adapter.toTyped(materializer().system()));
    }

    /** A seal moves no key yet: commands follow it, or the partition goes. */
    private @Nullable LogEvent<C> next(long now) {
      for (FollowedEntry entry = cursor.poll(now); entry != null; entry = cursor.poll(now)) {
        RangeChange change = entry.change().orElse(null);
        if (change == null) {
          return decode(entry);
        } else if (emits != Emits.COMMANDS) {
          return new LogEvent.RangeChanged<>(change);
        } else if (change.kind() != RangeChange.Kind.SEALED) {
          throw new RangeChangedException(change);
        }
      }
      return emits == Emits.POSITIONS ? position() : null;
    }

    private @Nullable LogEvent<C> position() {
      Token end = cursor.position().orElse(null);
      return end == null || end.index() <= emittedIndex
          ? null
          : new Committed<>(end, Instant.EPOCH, List.of(), List.of());
    }

    /** Fails the stream itself: Pekko would log the end of a node or partition as an error. */
    private void step() {
      try {
        if (gone == null) {
          advance();
        }
      } catch (PartitionGoneException e) {
        gone = e;
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        failStage(e);
      }
      if (gone != null) {
        failOnceSettled(gone);
      }
    }

    /** A failure overtakes the elements in later stages, and these cannot be read again. */
    private void failOnceSettled(PartitionGoneException failure) {
      if (pushedAt.isEmpty()) {
        failStage(failure);
      } else if (isAvailable(out)) {
        Duration left = SETTLING.minusNanos(process.nanoTime() - pushedAt.getAsLong());
        if (left.isNegative()) {
          failStage(failure);
        } else {
          scheduleOnce(TIMER, left);
        }
      }
    }

    private void advance() {
      long now = process.nanoTime();
      LogEvent<C> event = isAvailable(out) ? next(now) : null;
      if (event != null) {
        push(out, event);
        emittedIndex = event.token().index();
        pushedAt = OptionalLong.of(now);
      }
      cursor.advance(now);
      if (cursor.isStalled() && !stalled) {
        LOG.info("a stream of {} waits for a replica that can serve it", partition);
      }
      stalled = cursor.isStalled();
      lacksReplica = stalled;
      // A deadline that moved away is left to the old timer: cheaper than a timer for each page.
      if (!isTimerActive(TIMER) || cursor.deadline() - timerAt < 0) {
        timerAt = cursor.deadline();
        scheduleOnce(TIMER, Duration.ofNanos(timerAt - now));
      }
    }

    @Override
    public List<ActorRef<RaftPartition.Command>> replicas() {
      return replicas.get();
    }

    @Override
    public void send(
        ActorRef<RaftPartition.Command> replica,
        long number,
        FollowLog.Kind kind,
        Optional<Token> after) {
      ActorRef<FollowedPage> self = Adapter.toTyped(stageActor().ref());
      replica.tell(new FollowLog(reader, number, kind, after, self, outcomes, 0));
    }
  }
}
