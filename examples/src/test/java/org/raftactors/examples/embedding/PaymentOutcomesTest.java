package org.raftactors.examples.embedding;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** The recipe of src-docs/requests.md for a write whose caller waits for its outcome. */
@Tag("long")
class PaymentOutcomesTest {

  enum Status {
    OPEN,
    PAID,
    DECLINED
  }

  /** The query for one payment of an order, which is the key. */
  record Payment(String order, String id) {}

  sealed interface Command {
    Payment payment();
  }

  record Pay(Payment payment, String card) implements Command {}

  record Charged(Payment payment, Status status) implements Command {}

  record Charge(Payment payment, String card) {}

  private static final Codecs<Command, Payment, Status> CODECS =
      Codecs.of(Command.class, Payment.class, Status.class)
          .withKeys(command -> command.payment().order(), Payment::order);

  static final class Orders implements DiskMachine<Command, Payment, Status> {
    // #rows
    @Override
    public Status apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.payment().order());
      if (command instanceof Pay pay) {
        rows.call(new Charge(pay.payment(), pay.card()));
      } else if (command instanceof Charged charged) {
        rows.put("payment/" + charged.payment().id(), Status.class, charged.status());
      }
      return query(command.payment(), state);
    }

    @Override
    public Status query(Payment it, DiskState state) {
      return state.of(it.order()).get("payment/" + it.id(), Status.class).orElse(Status.OPEN);
    }
    // #rows
  }

  record Routes(WebCallers<Command, Payment, Status> callers) {
    // #route
    CompletionStage<WebReply> pay(WebCall call) {
      var payment = new Payment(call.path("order"), call.id()); // All retries share this id.
      return callers
          .write(call, new Pay(payment, call.path("card")), status -> WebReply.of(200, status))
          .thenCompose(
              written ->
                  written.status() != 200
                      ? completedFuture(written)
                      : callers.readWhen(
                          call,
                          payment,
                          status -> status != Status.OPEN,
                          Duration.ofMinutes(1),
                          status -> WebReply.of(status == Status.PAID ? 200 : 402, status)));
    }
    // #route
  }

  @Test
  void retryOfADeclinedPayment_isDeclined_afterAnotherCardHasPaid() {
    Calls<Command> provider =
        Calls.of(Command.class)
            .on(
                "charge",
                Charge.class,
                (call, it) ->
                    new Charged(
                        it.payment(), it.card().equals("good") ? Status.PAID : Status.DECLINED));
    try (TestCluster cluster =
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(
                        CODECS, StateStore.get(system).recording(new Orders(), provider)))
            .nodes(1)
            .start()) {
      var api = new Routes(new WebCallers<>(cluster.remote().client(CODECS), 1));
      var routes = new WebRoutes().on("POST /{order}/{card}", api::pay);
      BiFunction<String, String, Object> pay =
          (card, id) ->
              cluster
                  .await(routes.answer("POST /a/" + card, Map.of("Idempotency-Key", id), ""))
                  .body();

      assertThat(pay.apply("empty", "1")).isEqualTo(Status.DECLINED);
      assertThat(pay.apply("good", "2")).isEqualTo(Status.PAID);
      assertThat(pay.apply("empty", "1")).isEqualTo(Status.DECLINED);
    }
  }
}
