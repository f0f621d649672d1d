package org.raftactors.examples.billing;

import static org.raftactors.examples.billing.Protocol.CODECS;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.billing.provider.HttpServer;
import org.raftactors.state.StateStore;

/** Runs one node of the billing service. */
public final class BillingService {

  private BillingService() {}

  /** Runs the node. System properties override the settings in billing.conf. */
  public static void main(String[] args) {
    FailedMain.endsProcess();
    Config config = ConfigFactory.load("billing");
    Billing billing = billing(config);
    var calls = Invoices.calls(new HttpPayments(provider(config)));
    String host = config.getString("http-host");
    int port = config.getInt("http-port");

    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "billing", config);
    var application = RaftApplication.of(CODECS, StateStore.get(system).recording(billing, calls));
    RaftNode node = RaftNode.get(system);
    node.start(application);

    var api = new BillingApi(node.client(application));
    HttpServer.Handler handler =
        (request, reply) ->
            api.answer(request.method() + " " + request.uri()).thenAccept(reply::complete);
    node.serve(
        () -> new HttpServer(host, port, HttpServer.affordableConnections(), thread -> handler));
  }

  static Billing billing(Config config) {
    long cents = config.getInt("billing.cents-per-seat");
    var invoices =
        new Invoices(
            config.getDuration("billing.deadline"), config.getDuration("billing.retry-after"));
    require(cents > 0, config, "billing.cents-per-seat", "above 0");
    require(invoices.deadline().toMillis() > 0, config, "billing.deadline", "above 0");
    require(!invoices.retryAfter().isNegative(), config, "billing.retry-after", "at least 0");
    return new Billing(cents, invoices);
  }

  private static URI provider(Config config) {
    String url = config.getString("billing.provider");
    require(url.matches("https?://[^\\s/]+/?"), config, "billing.provider", "http://HOST:PORT");
    return URI.create(url);
  }

  private static void require(boolean holds, Config config, String path, String rule) {
    if (!holds) {
      throw new ConfigException.BadValue(path, "'" + config.getString(path) + "' must be " + rule);
    }
  }
}
