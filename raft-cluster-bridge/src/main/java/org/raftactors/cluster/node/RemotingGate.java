package org.raftactors.cluster.node;

import com.typesafe.config.Config;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.node.RemotingConnections.Connection;
import org.raftactors.monitoring.ThrottledLog;
import org.raftactors.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;

/**
 * Bounds what incoming connections of remoting can take, with or without TLS. Pekko limits neither
 * their number, nor the time until their first message, nor the length of a frame.
 *
 * <p>Pekko has no setting or hook for this. So this stage is put in front of the flow that the
 * transport keeps in a private field and runs for each connection. That is no promise of Pekko:
 * {@code RemotingGateTest} fails if a version changes it, and a node then logs a warning.
 */
public final class RemotingGate extends GraphStage<FlowShape<ByteString, ByteString>> {

  private static final String ADVANCED = "pekko.remote.artery.advanced.";
  private static final String FIELD = "inboundConnectionFlow";

  /** Leaves room for nodes whose frame sizes are already raised, during a rolling restart. */
  private static final int LEAST_FRAME_LIMIT = 8 << 20;

  /** Pekko replaces the flow when it restarts its inbound streams, which is very rare. */
  private static final Duration REINSTALL_INTERVAL = Duration.ofSeconds(10);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(RemotingGate.class));
  private final Inlet<ByteString> in = Inlet.create("RemotingGate.in");
  private final Outlet<ByteString> out = Outlet.create("RemotingGate.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Duration timeout;
  private final int longestFrame;
  private final RemotingConnections connections;
  private volatile @Nullable Future<?> installed;

  private RemotingGate(Config config, long heapBytes) {
    timeout = config.getDuration(ADVANCED + "handshake-timeout");
    long configured =
        Math.max(
            config.getBytes(ADVANCED + "maximum-frame-size"),
            config.getBytes(ADVANCED + "maximum-large-frame-size"));
    longestFrame = Math.toIntExact(Math.max(configured, LEAST_FRAME_LIMIT));
    connections = new RemotingConnections(heapBytes, Math.max(4 * configured, longestFrame));
  }

  /** Guards the connections that a system accepts from now on, if its remoting uses TCP. */
  public static void install(ClassicActorSystemProvider owner) {
    ExtendedActorSystem system = (ExtendedActorSystem) owner.classicSystem();
    if (!(system.provider() instanceof RemoteActorRefProvider provider)) {
      return;
    }
    RemotingGate gate =
        new RemotingGate(system.settings().config(), ProcessEnvironment.of(system).maxHeapBytes());
    try {
      if (provider.transport() instanceof ArteryTcpTransport transport) {
        VarHandle field =
            MethodHandles.privateLookupIn(ArteryTcpTransport.class, MethodHandles.lookup())
                .findVarHandle(ArteryTcpTransport.class, FIELD, Future.class);
        Runnable guard = () -> gate.guard(transport, field);
        guard.run();
        system
            .scheduler()
            .scheduleWithFixedDelay(
                REINSTALL_INTERVAL, REINSTALL_INTERVAL, guard, system.dispatcher());
      }
    } catch (ReflectiveOperationException | LinkageError otherVersion) {
      gate.log.warn(
          "incoming connections of remoting have no limits with this version of Pekko",
          otherVersion);
    }
  }

  @SuppressWarnings("unchecked") // the type of the field
  private void guard(ArteryTcpTransport transport, VarHandle field) {
    var current = (Future<Flow<ByteString, ByteString, NotUsed>>) field.getVolatile(transport);
    if (current != installed) {
      Future<?> guarded =
          current.map(
              flow -> Flow.fromGraph(this).via(flow),
              ExecutionContexts.fromExecutor(Runnable::run));
      if (field.compareAndSet(transport, current, guarded)) {
        installed = guarded;
      }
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
