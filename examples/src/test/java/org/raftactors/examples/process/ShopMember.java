package org.raftactors.examples.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.examples.released.ReleasedShop;

/**
 * A process that offers a {@link ReleasedShop} as {@code /add/CART/ITEM} and {@code /tagged/CART}.
 */
public final class ShopMember {

  private ShopMember() {}

  /** Takes the node's number, its directory, its HTTP port, and then the ports of all nodes. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    List<Integer> ports = Stream.of(arguments).skip(3).map(Integer::valueOf).toList();
    ReleasedShop shop =
        new ReleasedShop(
            ports, Integer.parseInt(arguments[0]), directory, !Files.exists(directory));
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[2])),
            0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> serve(shop, exchange));
    server.start();
  }

  private static void serve(ReleasedShop shop, HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    try {
      switch (path[1]) {
        case "add" -> answer(exchange, 200, shop.add(path[2], path[3]));
        case "tagged" -> answer(exchange, 200, shop.tagged(path[2]));
        default -> {
          NodeHealth health = shop.health();
          answer(exchange, health.ready() ? 200 : 503, health.problems().toString());
        }
      }
    } catch (CompletionException e) {
      answer(exchange, 504, e.toString());
    }
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
