package org.raftactors.cluster.internal.support.pekko;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.OwnActors;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/**
 * Puts a stage in front of the flow that remoting runs for each incoming TCP connection. Pekko has
 * no hook for this, and keeps the flow in a private field of its transport.
 */
public final class InboundFlow {

  private static final String FIELD = "inboundConnectionFlow";

  /** Pekko replaces the flow when it restarts its inbound streams, which is very rare. */
  private static final Duration REINSTALL_INTERVAL = Duration.ofSeconds(10);

  private final Graph<FlowShape<ByteString, ByteString>, NotUsed> stage;
  private final ExecutionContext threads;
  private volatile @Nullable Future<?> installed;

  private InboundFlow(
      Graph<FlowShape<ByteString, ByteString>, NotUsed> stage, ExecutionContext threads) {
    this.stage = stage;
    this.threads = threads;
  }

  /**
   * Applies the stage to the connections that a system accepts from now on, if its remoting uses
   * TCP. Another version of Pekko may also cause a {@code LinkageError}.
   */
  public static void prepend(
      ExtendedActorSystem system, Graph<FlowShape<ByteString, ByteString>, NotUsed> stage)
      throws ReflectiveOperationException {
    if (system.provider() instanceof RemoteActorRefProvider provider
        && provider.transport() instanceof ArteryTcpTransport transport) {
      VarHandle field =
          MethodHandles.privateLookupIn(ArteryTcpTransport.class, MethodHandles.lookup())
              .findVarHandle(ArteryTcpTransport.class, FIELD, Future.class);
      InboundFlow flow = new InboundFlow(stage, OwnActors.executor(system));
      Runnable guard = () -> flow.guard(transport, field);
      guard.run();
      system
          .scheduler()
          .scheduleWithFixedDelay(REINSTALL_INTERVAL, REINSTALL_INTERVAL, guard, flow.threads);
    }
  }

  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the type of the field
  private void guard(ArteryTcpTransport transport, VarHandle field) {
    var current = (Future<Flow<ByteString, ByteString, NotUsed>>) field.getVolatile(transport);
    if (current != installed) {
      Future<?> guarded =
          onOwnThreads(
              current.map(
                  flow -> Flow.fromGraph(stage).via(flow),
                  ExecutionContexts.fromExecutor(Runnable::run)));
      if (field.compareAndSet(transport, current, guarded)) {
        installed = guarded;
      }
    }
  }

  /**
   * Remoting starts each connection in a callback of this future, for which it names the default
   * dispatcher. The application may block that, so the returned future replaces the executor.
   */
  private Future<?> onOwnThreads(Future<?> flow) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (arguments != null) {
            Arrays.asList(arguments)
                .replaceAll(each -> each instanceof ExecutionContext ? threads : each);
          }
          return method.invoke(flow, arguments);
        };
    return (Future<?>)
        Proxy.newProxyInstance(
            Future.class.getClassLoader(), new Class<?>[] {Future.class}, handler);
  }
}
