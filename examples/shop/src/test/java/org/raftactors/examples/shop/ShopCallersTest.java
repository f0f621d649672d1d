package org.raftactors.examples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.pattern.StatusReply;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.internal.ports.FreePorts;

/** One process of the shop, in which the carts "hanging..." and "slow..." fail to answer. */
@Tag("release")
@Tag("nodes")
class ShopCallersTest {

  private static final int MANY = 300;
  private static final String SETTINGS =
      """
      SHOP_NODE = n1, SHOP_FIRST_START = on, SHOP_DATA = "%1$s"
      SHOP_PORT = %2$s, SHOP_HTTP_PORT = %3$s
      SHOP_ADMIN_PORT = off, SHOP_ARCHIVE = "", SHOP_BACKUPS = ""
      SHOP_1 = "127.0.0.1:%2$s", SHOP_2 = ${SHOP_1}, SHOP_3 = ${SHOP_1}
      raft-actors.node { initial-nodes = ["n1@"${SHOP_1}], partitions = 1 }
      pekko.cluster.seed-nodes = ["pekko://shop@"${SHOP_1}]
      """;

  @TempDir private Path data = Path.of("");
  private final int port = FreePorts.findBlock(2);
  private final Set<String> hanging = ConcurrentHashMap.newKeySet();
  private final Map<String, Cart.Add> slowChanges = new ConcurrentHashMap<>();
  private final List<Socket> callers = new ArrayList<>();
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void endAll() throws Exception {
    for (Socket caller : callers) {
      caller.close();
    }
    for (ActorSystem<Void> system : systems) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(3, MINUTES);
    }
  }

  @Test
  void newCaller_isServed_whileManyRequestsAreIdleOrHalfSentOrHanging() throws Exception {
    startShop();
    List<Socket> waiting = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      connect("");
      connect("POST /carts/ann/items/fig HTTP/1.1\r\nHo");
      connect("POST /carts/ann/items/fig HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nx");
      waiting.add(send("POST /carts/hanging" + i + "/items/fig"));
    }
    await(() -> hanging.size() == MANY);

    assertThat(answer(send("POST /carts/ann/items/tea")))
        .startsWith("HTTP/1.1 200")
        .containsIgnoringCase("Content-Type: application/json")
        .endsWith("{\"tea\": 1}\n");
    assertThat(answer(send("POST /carts/bob/checkout"))).endsWith("\nThe cart is empty.\n");
    assertThat(answer(send("GET /carts/ann/checkout"))).startsWith("HTTP/1.1 404");
    assertThat(answer(send("GET /sales"))).endsWith("\n{}\n");
    for (Socket caller : waiting) {
      assertThat(caller.getInputStream().available()).as("an answer of a hanging cart").isZero();
    }
  }

  @Test
  void stop_tellsWaitingCallersToAskAgain_unlessTheirChangeWasSent() throws Exception {
    ActorSystem<Void> system = startShop();
    Socket waiting = send("POST /carts/hanging/items/fig");
    Socket finishing = send("POST /carts/slow1/items/fig");
    Socket inDoubt = send("POST /carts/slow2/items/fig");
    await(() -> hanging.size() == 1 && slowChanges.size() == 2);

    var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());

    assertThat(answer(waiting))
        .startsWith("HTTP/1.1 503")
        .containsIgnoringCase("Retry-After: 1")
        .endsWith("Nothing was changed, so ask again.\n");
    var items = new Cart.Items(Map.of("fig", 1L));
    slowChanges.forEach(
        (cart, add) -> {
          if (cart.equals("slow1")) {
            add.replyTo().tell(StatusReply.success(items));
          }
        });
    assertThat(answer(finishing)).endsWith("{\"fig\": 1}\n");
    assertThat(answer(inDoubt))
        .startsWith("HTTP/1.1 504")
        .endsWith("Read it to see whether a change was made.\n");
  }

  private ActorSystem<Void> startShop() throws Exception {
    var settings =
        ConfigFactory.parseString(SETTINGS.formatted(data, port, port + 1))
            .withFallback(ConfigFactory.parseResources("application.conf"));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(settings));
    systems.add(system);
    // The first behavior for a type of entities counts.
    ClusterSharding.get(system).init(Entity.of(Cart.TYPE, entity -> cart(entity.getEntityId())));
    Shop.serve(system);
    await(() -> answer(send("GET /carts/ann")).startsWith("HTTP/1.1 200"));
    return system;
  }

  private Behavior<Cart.Command> cart(String customer) {
    if (!customer.matches("(hanging|slow).*")) {
      return new Cart(customer);
    }
    return Behaviors.receiveMessage(
        command -> {
          if (customer.startsWith("hanging")) {
            hanging.add(customer);
          } else if (command instanceof Cart.Show show) {
            show.replyTo().tell(StatusReply.success(new Cart.Items(Map.of())));
          } else if (command instanceof Cart.Add add) {
            slowChanges.put(customer, add);
          }
          return Behaviors.same();
        });
  }

  private Socket send(String request) throws IOException {
    return connect(request + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  }

  private Socket connect(String text) throws IOException {
    var caller = new Socket(InetAddress.getLoopbackAddress(), port + 1);
    callers.add(caller);
    caller.setSoTimeout(180_000);
    caller.getOutputStream().write(text.getBytes(UTF_8));
    return caller;
  }

  private static String answer(Socket caller) throws IOException {
    return new String(caller.getInputStream().readAllBytes(), UTF_8);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(3)).pollInSameThread().until(condition);
  }
}
