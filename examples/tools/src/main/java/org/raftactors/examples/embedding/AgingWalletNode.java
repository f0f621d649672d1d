package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.examples.wallet.WalletApi;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A node of the first service that measures its own process. Only the chaos runner starts it. */
public final class AgingWalletNode {

  private static final int THREADS = 32;

  private AgingWalletNode() {}

  /**
   * One build of the wallet. Each build charges another fee for a withdrawal, and answers with that
   * fee in place of the balance. So money is wrong if another build decides a command again.
   */
  private record Build(Wallet wallet, int fee)
      implements DiskMachine<Wallet.Command, String, Wallet.Result> {
    @Override
    public Wallet.Result apply(ApplyContext context, Wallet.Command command, DiskState state) {
      if (command instanceof Wallet.Withdraw) {
        var withFee = new Wallet.Withdraw(command.account(), command.cents() + fee);
        return new Wallet.Result(wallet.apply(context, withFee, state).accepted(), fee);
      }
      return wallet.apply(context, command, state);
    }

    @Override
    public Wallet.Result query(String account, DiskState state) {
      return wallet.query(account, state);
    }
  }

  /**
   * Runs the node. System properties override the settings of the first service.
   *
   * @param arguments the host and the port for the load, and the file with the number of the build
   * @throws IOException if the port is in use, or the file cannot be read
   */
  public static void main(String[] arguments) throws IOException {
    var address = new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]));
    var build = new Build(new Wallet(), Integer.parseInt(Files.readString(Path.of(arguments[2]))));
    HttpServer http = HttpServer.create(address, 1_024);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "wallet", ConfigFactory.load("wallet"));
    var application = RaftApplication.of(Wallet.CODECS, StateStore.get(system).recording(build));
    RaftNode node = RaftNode.get(system);
    node.start(application);
    var api = new WalletApi(node.client(application));
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    http.setExecutor(threads);
    http.createContext(
        "/",
        exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
          String id = exchange.getRequestHeaders().getFirst("Idempotency-Key");
          var reply = api.answer(request, Objects.requireNonNullElse(id, ""));
          send(exchange, reply.toCompletableFuture().join());
        });
    http.createContext(
        "/-/process", exchange -> send(exchange, new WalletApi.Reply(200, process())));
    http.createContext("/-/classes", exchange -> send(exchange, classes()));
    http.start();
    system.getWhenTerminated().thenRun(() -> http.stop(0)).thenRun(threads::shutdown);
  }

  private static void send(HttpExchange exchange, WalletApi.Reply reply) throws IOException {
    try (exchange) {
      byte[] body = reply.text().getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Returns one line with a name and a number for each measure. */
  private static String process() throws IOException {
    ManagementFactory.getMemoryMXBean().gc();
    long heap =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .map(pool -> pool.getCollectionUsage())
            .filter(Objects::nonNull)
            .mapToLong(usage -> usage.getUsed())
            .sum();
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      return String.join(
          "\n",
          "heap " + heap,
          "resident " + (status("VmRSS:") << 10),
          "threads " + status("Threads:"),
          "files " + files.count());
    }
  }

  private static long status(String field) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }

  private static WalletApi.Reply classes() throws IOException {
    try {
      Object histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      return new WalletApi.Reply(200, histogram.toString());
    } catch (JMException e) {
      throw new IOException("this JVM gives no histogram of its heap", e);
    }
  }
}
