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
import org.raftactors.cluster.WebCallers;
import org.raftactors.examples.FailedMain;
import org.raftactors.http.WebServer;
import org.raftactors.state.StateStore;

/** Runs one node of the billing service. */
public final class BillingService {

  private static final int MAX_REQUESTS = 256;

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
    node.start(application, Invoices.OPEN);

    var client = node.client(application);
    var api = new BillingApi(new WebCallers<>(client, MAX_REQUESTS), client);
    node.serve(() -> WebServer.open(host, port, api.routes()));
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
