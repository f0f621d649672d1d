package org.raftactors.cluster.scenarios.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * An example to copy: a method of Pekko Discovery that finds nodes by IPv4 multicast on Linux. Its
 * settings are in {@code multicast.conf}. A lookup sends the name of the service to a multicast
 * group, and each node of that service answers with the address of its remoting.
 *
 * <p>Anybody on the network can answer. So a lookup demands the id of the cluster, which keeps a
 * node from joining another cluster by accident. Only TLS protects it from a false answer.
 */
public final class MulticastDiscovery extends ServiceDiscovery {

  private static final String PATH = "pekko.discovery.multicast";
  private static final Pattern ANSWER = Pattern.compile("([\\w.-]+):(\\d{1,5})");
  private static final Duration COLLECTING = Duration.ofMillis(500);
  private static final int MOST_ANSWERS = 64;
  private static final int MOST_BYTES = 512;

  private final ExtendedActorSystem system;

  /** Called by Pekko. */
  public MulticastDiscovery(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
    long millis = Math.min(COLLECTING.toMillis(), timeout.toMillis() / 2);
    return FutureConverters.asScala(
        CompletableFuture.supplyAsync(
            () -> resolve(lookup.serviceName(), millis),
            system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher")));
  }

  private Resolved resolve(String service, long millis) {
    Config config = system.settings().config();
    if (config.getString("raft-actors.node.cluster-id").isEmpty()
        && config.getString("raft-actors.remote.cluster-id").isEmpty()) {
      throw new IllegalArgumentException(
          "multicast needs raft-actors.node.cluster-id or raft-actors.remote.cluster-id, because"
              + " any cluster can answer");
    }
    Set<ResolvedTarget> found = new LinkedHashSet<>();
    try (DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET)) {
      channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, network(config));
      channel.send(UTF_8.encode(service), group(config));
      collect(channel, System.nanoTime() + millis * 1_000_000, found);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Resolved(service, CollectionConverters.asScala(found).toList());
  }

  private static void collect(DatagramChannel channel, long end, Set<ResolvedTarget> found)
      throws IOException {
    while (found.size() < MOST_ANSWERS && end - System.nanoTime() > 0) {
      DatagramPacket packet = new DatagramPacket(new byte[MOST_BYTES], MOST_BYTES);
      channel.socket().setSoTimeout((int) Math.max(1, (end - System.nanoTime()) / 1_000_000));
      try {
        channel.socket().receive(packet);
      } catch (SocketTimeoutException noMoreAnswers) {
        return;
      }
      Matcher answer = ANSWER.matcher(new String(packet.getData(), 0, packet.getLength(), UTF_8));
      if (answer.matches()) {
        Option<Object> port = Option.apply(Integer.valueOf(answer.group(2)));
        found.add(new ResolvedTarget(answer.group(1), port, Option.empty()));
      }
    }
  }

  private static InetSocketAddress group(Config config) {
    return new InetSocketAddress(config.getString(PATH + ".group"), config.getInt(PATH + ".port"));
  }

  private static NetworkInterface network(Config config) throws IOException {
    String name = config.getString(PATH + ".interface");
    return Optional.ofNullable(NetworkInterface.getByName(name))
        .orElseThrow(
            () ->
                new IOException(
                    PATH + ".interface = " + name + " must name an interface of this machine"));
  }

  /**
   * Answers the lookups of others. It is an extension, because the nodes that create a cluster look
   * nothing up, and so never load the method of discovery. It does nothing in a process that is no
   * node.
   */
  public static final class Answers extends AbstractExtensionId<Extension> {
    @Override
    public Extension createExtension(ExtendedActorSystem system) {
      Config config = system.settings().config();
      if (!config.getString("raft-actors.node.node-id").isEmpty()) {
        try {
          DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET);
          system.registerOnTermination(() -> channel.socket().close());
          // Bound to the group's address, the socket gets nothing that is sent to this host alone.
          channel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(group(config));
          channel.join(group(config).getAddress(), network(config));
          Thread thread = new Thread(() -> answer(system, channel), "multicast-answers");
          thread.setDaemon(true);
          thread.start();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return new Extension() {};
    }

    private static void answer(ExtendedActorSystem system, DatagramChannel channel) {
      String service = system.settings().config().getString("raft-actors.discovery.service-name");
      Address self = system.provider().getDefaultAddress();
      String address = self.getHost().orElseThrow() + ":" + self.getPort().orElseThrow();
      while (channel.isOpen()) {
        try {
          ByteBuffer question = ByteBuffer.allocate(MOST_BYTES);
          SocketAddress asker = channel.receive(question);
          if (question.flip().equals(UTF_8.encode(service))) {
            channel.send(UTF_8.encode(address), asker);
          }
        } catch (IOException e) {
          system.log().debug("a lookup by multicast gets no answer: {}", e); // It is repeated.
        }
      }
    }
  }
}
