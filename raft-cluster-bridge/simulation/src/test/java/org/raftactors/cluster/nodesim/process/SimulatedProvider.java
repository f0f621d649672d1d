package org.raftactors.cluster.nodesim.process;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPathExtractor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.LocalActorRefProvider;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.serialization.Serialization;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.collection.Iterator;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Resolves the paths of other processes to references that send over the simulated network, and
 * numbers the local actors from the seed. It extends types that Pekko does not mean for extension,
 * so an upgrade of Pekko may need changes here.
 */
public final class SimulatedProvider extends LocalActorRefProvider {

  /** An actor in another process. */
  private final class RemoteRef extends InternalActorRef {
    private static final long serialVersionUID = 1L;

    private final ActorPath path;

    private RemoteRef(ActorPath path) {
      this.path = path;
    }

    @Override
    public void $bang(Object message, @Nullable ActorRef sender) {
      remoting.send(path, message, sender);
    }

    @Override
    public ActorPath path() {
      return path;
    }

    @Override
    public ActorRefProvider provider() {
      return SimulatedProvider.this;
    }

    @Override
    public InternalActorRef getParent() {
      return new RemoteRef(path.parent());
    }

    @Override
    public InternalActorRef getChild(Iterator<String> names) {
      return new RemoteRef(path.$div(names.toList()));
    }

    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public void sendSystemMessage(SystemMessage message) {
      notSimulated(message.getClass().getSimpleName());
    }

    @Override
    public void start() {}

    @Override
    public void resume(Throwable cause) {
      notSimulated("resume");
    }

    @Override
    public void suspend() {
      notSimulated("suspend");
    }

    @Override
    public void restart(Throwable cause) {
      notSimulated("restart");
    }

    @Override
    public void stop() {
      notSimulated("stop");
    }

    private void notSimulated(String call) {
      process.world().fail("simulation", call + " of the remote actor " + path + " has no model");
    }
  }

  private final SimulatedProcess process = SimulatedSystems.starting().process();
  private final @Nullable Remoting remoting = SimulatedSystems.starting().remoting();

  /** Artery also caches references. Those of asks are used once, and are not worth keeping. */
  private final Map<String, ActorRef> remoteRefs = new HashMap<>();

  private final Map<String, Address> addresses = new HashMap<>();

  private Serialization.@Nullable Information information;

  /** Called by Pekko. */
  public SimulatedProvider(
      String name, ActorSystem.Settings settings, EventStream events, DynamicAccess access) {
    super(name, settings, events, access);
  }

  @Override
  public void init(ActorSystemImpl system) {
    information = new Serialization.Information(getDefaultAddress(), system);
    super.init(system);
  }

  @Override
  public Address getDefaultAddress() {
    return remoting == null ? rootPath().address() : remoting.address();
  }

  @Override
  public Option<Address> getExternalAddressFor(Address other) {
    return Option.apply(getDefaultAddress());
  }

  @Override
  public Serialization.Information serializationInformation() {
    return information;
  }

  @Override
  public ActorRef rootGuardianAt(Address address) {
    return isLocal(address) ? rootGuardian() : new RemoteRef(new RootActorPath(address, "/"));
  }

  @Override
  public ActorRef resolveActorRef(String path) {
    ActorRef known = remoteRefs.get(path);
    if (known != null) {
      return known;
    }
    int root = path.indexOf('/', path.indexOf("://") + 3);
    Address address = root < 0 ? null : addressOf(path.substring(0, root + 1));
    if (address == null) {
      return deadLetters();
    }
    var names =
        CollectionConverters.asScala(List.of(path.substring(root + 1).split("/", -1))).toList();
    if (isLocal(address)) {
      return resolveActorRef(rootGuardian(), names);
    }
    ActorRef remote = new RemoteRef(new RootActorPath(address, "/").$div(names));
    if (path.indexOf('$') < 0) {
      remoteRefs.put(path, remote);
    }
    return remote;
  }

  @Override
  public ActorRef resolveActorRef(ActorPath path) {
    return isLocal(path.address())
        ? resolveActorRef(rootGuardian(), path.elements())
        : new RemoteRef(path);
  }

  /** Parses each address once, because parsing a URI costs more than delivering its message. */
  private @Nullable Address addressOf(String root) {
    return addresses.computeIfAbsent(
        root,
        any -> {
          var parsed = ActorPathExtractor.unapply(root);
          return parsed.isEmpty() ? null : parsed.get()._1();
        });
  }

  private boolean isLocal(Address address) {
    return remoting == null || address.hasLocalScope() || address.equals(remoting.address());
  }

  @Override
  public InternalActorRef actorOf(
      ActorSystemImpl system,
      Props props,
      InternalActorRef supervisor,
      ActorPath path,
      boolean systemService,
      Option<Deploy> deploy,
      boolean lookupDeploy,
      boolean async) {
    // The number of an actor is also its hash code, so it decides the order of many sets.
    ActorPath numbered = path.withUid(process.random().nextInt(1, Integer.MAX_VALUE));
    return super.actorOf(
        system, props, supervisor, numbered, systemService, deploy, lookupDeploy, async);
  }
}
