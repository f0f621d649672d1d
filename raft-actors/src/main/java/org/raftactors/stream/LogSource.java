package org.raftactors.stream;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
import org.raftactors.Codec;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.Token;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.runtime.BoxedUnit;

/**
 * Runs a {@link LogCursor} as a stage of a stream. Commands are decoded here, where no supervision
 * strategy can skip one that fails.
 *
 * @param <C> commands
 */
public final class LogSource<C> extends GraphStage<SourceShape<Committed<C>>> {
  private static final Logger LOG = LoggerFactory.getLogger(LogSource.class);
  private static final String TIMER = "deadline";

  private final Outlet<Committed<C>> out = Outlet.create("RaftLog.out");
  private final SourceShape<Committed<C>> shape = SourceShape.of(out);
  private final PartitionId partition;
  private final Optional<Token> start;
  private final Supplier<List<ActorRef<RaftPartition.Command>>> replicas;
  private final Codec<C> codec;

  /**
   * A stage that can be run many times.
   *
   * @param partition the partition
   * @param start position to begin behind; empty for the end of the committed log
   * @param replicas gives the present replicas, the preferred one first
   * @param codec of the commands
   */
  public LogSource(
      PartitionId partition,
      Optional<Token> start,
      Supplier<List<ActorRef<RaftPartition.Command>>> replicas,
      Codec<C> codec) {
    this.partition = partition;
    this.start = start;
    this.replicas = replicas;
    this.codec = codec;
  }

  @Override
  public SourceShape<Committed<C>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private Committed<C> decode(FollowedEntry entry) {
    return new Committed<>(
        LogFeed.token(partition, entry.term(), entry.index()),
        Instant.ofEpochMilli(entry.millis()),
        entry.commands().stream().map(bytes -> codec.decode(bytes, 0, bytes.length)).toList(),
        entry.typeNames());
  }

  private final class Logic extends TimerGraphStageLogic
      implements LogCursor.Transport<ActorRef<RaftPartition.Command>> {
    private final String reader = UUID.randomUUID().toString();
    private final LogCursor<ActorRef<RaftPartition.Command>> cursor =
        new LogCursor<>(partition, start, this, System.nanoTime());
    private long timerAt;
    private boolean stalled;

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
      getStageActor(
          received -> {
            cursor.answered((FollowedPage) received._2(), System.nanoTime());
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
      cursor.close();
    }

    private void step() {
      long now = System.nanoTime();
      FollowedEntry entry = isAvailable(out) ? cursor.poll(now) : null;
      if (entry != null) {
        push(out, decode(entry));
      }
      cursor.advance(now);
      if (cursor.isStalled() && !stalled) {
        LOG.info("a stream of {} waits for a replica that can serve it", partition);
      }
      stalled = cursor.isStalled();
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
      replica.tell(new FollowLog(reader, number, kind, after, Adapter.toTyped(stageActor().ref())));
    }
  }
}
