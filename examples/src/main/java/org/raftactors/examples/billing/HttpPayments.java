package org.raftactors.examples.billing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.raftactors.examples.billing.Protocol.Charge;
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Settle;

/** Calls the provider over HTTP. The library adds the timeout, the retries and their pauses. */
record HttpPayments(URI provider, HttpClient http) implements Payments {

  HttpPayments(URI provider) {
    this(provider, HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
  }

  /**
   * Looks the reference up first. A caller may repeat a subscription that a restore has removed.
   * Its charges then have the old references but later dates, so that no deadline protects them.
   */
  @Override
  public Outcome charge(Charge it) throws IOException, InterruptedException {
    int found = send("GET", "/charge", it.reference());
    String path = "/charge/" + it.customer() + "/" + it.invoice() + "/" + it.cents();
    return outcomeOf(found == 404 ? send("POST", path, it.reference()) : found);
  }

  @Override
  public Outcome settle(Settle it) throws IOException, InterruptedException {
    return outcomeOf(send("POST", "/settle", it.reference()));
  }

  private int send(String method, String path, String reference)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(provider.resolve(path))
            .header("Idempotency-Key", reference)
            .method(method, BodyPublishers.noBody());
    return http.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  private static Outcome outcomeOf(int status) throws IOException {
    return switch (status) {
      case 200 -> Outcome.PAID;
      case 402 -> Outcome.NOT_PAID;
      default -> throw new IOException("the provider has answered with the status " + status);
    };
  }
}
