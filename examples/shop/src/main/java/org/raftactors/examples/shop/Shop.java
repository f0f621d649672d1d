package org.raftactors.examples.shop;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.raftactors.http.WebServer;

/** One process of the shop. {@code examples/bin/shop} starts three of them. */
public final class Shop {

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

  static void serve(ActorSystem<Void> system) throws IOException, SQLException {
    Config config = system.settings().config();
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(Entity.of(Cart.TYPE, entity -> new Cart(entity.getEntityId())));
    Sales sales = new Sales(config.getString("shop.database"));
    sales.start(system);

    int port = config.getInt("shop.http-port");
    String host = InetAddress.getLoopbackAddress().getHostAddress();
    WebServer server = WebServer.open(host, port, new Routes(system, sales).all());
    // The carts still work in this phase. A node that was refused at its start has passed it.
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceUnbind(),
            "close-server",
            () -> CompletableFuture.runAsync(server::close).thenApply(closed -> Done.done()));
    var unused = system.getWhenTerminated().thenRun(server::close);
  }
}
