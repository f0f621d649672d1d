package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Duration;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.internal.node.RemotingConnections.Connection;
import org.raftactors.cluster.internal.support.pekko.InboundFlow;
import org.raftactors.cluster.internal.support.pekko.QuickFailureDetector;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Bounds what incoming connections of remoting can take, with or without TLS. Pekko limits neither
 * their number, nor the time until their first message, nor the length of a frame.
 *
 * <p>Pekko has no setting or hook for this. So {@link InboundFlow} puts this stage in front of the
 * flow of each connection. That is no promise of Pekko: {@code RemotingGateTest} fails if a version
 * changes it, and a node then logs a warning.
 */
public final class RemotingGate extends GraphStage<FlowShape<ByteString, ByteString>> {

  private static final String ADVANCED = "pekko.remote.artery.advanced.";

  /** Leaves room for nodes whose frame sizes are already raised, during a rolling restart. */
  private static final int LEAST_FRAME_LIMIT = 8 << 20;

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(RemotingGate.class));
  private final Inlet<ByteString> in = Inlet.create("RemotingGate.in");
  private final Outlet<ByteString> out = Outlet.create("RemotingGate.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Duration timeout;
  private final int longestFrame;
  private final RemotingConnections connections;

  private RemotingGate(Config config, long heapBytes, HeapShare frames, boolean isOwned) {
    timeout = config.getDuration(ADVANCED + "handshake-timeout");
    long configured =
        Math.max(
            config.getBytes(ADVANCED + "maximum-frame-size"),
            config.getBytes(ADVANCED + "maximum-large-frame-size"));
    longestFrame = Math.toIntExact(Math.max(configured, LEAST_FRAME_LIMIT));
    connections =
        new RemotingConnections(heapBytes, frames, Math.max(4 * configured, longestFrame), isOwned);
  }

  /**
   * Guards the connections that a system accepts from now on, if its remoting uses TCP. If the node
   * owns the actor system, it also lets the {@link ConnectionWatch} reset connections early.
   *
   * @param formsCluster true if the node forms its Pekko cluster itself
   */
  public static void install(ClassicActorSystemProvider owner, boolean formsCluster) {
    ExtendedActorSystem system = (ExtendedActorSystem) owner.classicSystem();
    boolean isOwned =
        formsCluster && QuickFailureDetector.isNamedWithoutDowning(system.settings().config());
    if (isOwned) {
      ConnectionWatch.get(Adapter.toTyped(system)).ownActorSystem();
    }
    RemotingGate gate =
        new RemotingGate(
            system.settings().config(),
            ProcessEnvironment.of(system).maxHeapBytes(),
            MemoryPlan.share(Adapter.toTyped(system), HeapUse.REMOTING_FRAMES),
            isOwned);
    try {
      InboundFlow.prepend(system, gate);
    } catch (ReflectiveOperationException | LinkageError otherVersion) {
      gate.log.warn(
          "incoming connections of remoting have no limits with this version of Pekko",
          otherVersion);
    }
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** The state of one connection. */
  private final class Logic extends TimerGraphStageLogic {
    private final RemotingFrames frames = new RemotingFrames(longestFrame);
    private final Connection connection =
        new Connection(this.<String>createAsyncCallback(this::refuse)::invoke);

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              ByteString admitted = frames.admit(grab(in));
              connections.received(connection, frames.hasFrame(), frames.unfinishedBytes());
              push(out, admitted);
            }

            /**
             * Pekko asks for more only after a right greeting, so other protocols are not logged.
             */
            @Override
            public void onPull() {
              if (frames.refusedLength().isEmpty()) {
                pull(in);
              } else {
                refuse(
                    "it announces a frame of %d bytes, but the limit is %d (%smaximum-frame-size)"
                        .formatted(
                            Integer.toUnsignedLong(frames.refusedLength().getAsInt()),
                            longestFrame,
                            ADVANCED));
              }
            }
          });
    }

    @Override
    public void preStart() {
      connections.opened(connection);
      scheduleOnce("first message", timeout);
    }

    @Override
    public void onTimer(Object key) {
      if (!frames.hasFrame()) {
        failStage(new IOException("no message has arrived within " + timeout));
      }
    }

    private void refuse(String reason) {
      log.about(reason.replaceAll("\\d", ""))
          .warn("an incoming connection of remoting is closed: {}", reason);
      failStage(new IOException(reason));
    }

    @Override
    public void postStop() {
      connections.closed(connection);
    }
  }
}
