package org.raftactors.examples.shop;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;

/** One process of the shop. {@code examples/bin/shop} starts three of them. */
public final class Shop {

  private static final int HTTP_THREADS = 64;

  private Shop() {}

  /** Runs the process until its actor system ends. All settings come from application.conf. */
  public static void main(String[] arguments) throws IOException, SQLException {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    try {
      serve(system);
    } catch (IOException | SQLException | RuntimeException e) {
      system.terminate();
      throw e;
    }
  }

  private static void serve(ActorSystem<Void> system) throws IOException, SQLException {
    Config config = system.settings().config();
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(Entity.of(Cart.TYPE, entity -> new Cart(entity.getEntityId())));
    Sales sales = new Sales(config.getString("shop.database"));
    sales.start(system);

    int port = config.getInt("shop.http-port");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    var threads = Executors.newFixedThreadPool(HTTP_THREADS);
    server.setExecutor(threads);
    server.createContext("/", new Routes(sharding, sales));
    server.start();
    var unused =
        system
            .getWhenTerminated()
            .thenRun(
                () -> {
                  server.stop(0);
                  threads.shutdownNow();
                });
  }
}
