package org.raftactors.examples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadResult;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;

/** The views of the manual, with a remote client and the operators' commands. */
class BookingViewsTest {

  // #views
  record Booking(String id, String guest, Instant created, boolean paid) {}

  static final RaftView<Booking> BY_GUEST =
      RaftView.of(
          "by-guest", "booking", Booking.class, b -> List.of(Term.of(b.guest(), b.created())));

  static final RaftView<Booking> UNPAID =
      RaftView.of(
          "unpaid",
          "booking",
          Booking.class,
          b -> b.paid() ? List.of() : List.of(Term.of(b.created())));
  // #views

  private static final Instant MONDAY = Instant.parse("2027-01-04T10:00:00Z");
  private static final List<Booking> BOOKINGS =
      List.of(
          new Booking("b1", "ann", MONDAY, true),
          new Booking("b2", "ann", MONDAY.plusSeconds(60), false),
          new Booking("b3", "7", MONDAY.minusSeconds(60), false));
  private static final Codecs<Booking, String, String> CODECS =
      Codecs.of(Booking.class, String.class, String.class).withKeys(Booking::id, id -> id);

  private record Hotel() implements DiskMachine<Booking, String, String> {
    @Override
    public String apply(ApplyContext context, Booking booking, DiskState state) {
      state.of(booking.id()).put("booking", Booking.class, booking);
      return "";
    }

    @Override
    public String query(String id, DiskState state) {
      return "";
    }
  }

  private int port;

  private static RaftApplication<Booking, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Hotel()));
  }

  private static CompletionStage<ReadResult<ViewPage<Booking>>> newestOfAnn(
      RaftClient<?, ?, ?> client, String token) {
    // #find
    var search = Search.of("ann").descending().limit(50).page(token);
    CompletionStage<ReadResult<ViewPage<Booking>>> outcome = client.find(BY_GUEST, search);
    // #find
    return outcome;
  }

  @Test
  void kit_answersSearches() {
    var kit = MachineTestKit.of(CODECS, new Hotel());
    BOOKINGS.forEach(kit::run);

    assertThat(kit.find(UNPAID, Search.all().before(MONDAY)).rows())
        .containsExactly(new ViewPage.Found<>("b3", "booking", BOOKINGS.get(2)));
  }

  @Test
  @Tag("long")
  void views_serveRemoteClientsAndOperators() throws InterruptedException {
    var builder = TestCluster.builderPerSystem(BookingViewsTest::application);
    try (var cluster = builder.views(BY_GUEST, UNPAID).nodes(1).start()) {
      NodeId node = cluster.nodes().getFirst();
      ActorSystem<Void> system = cluster.system(node);
      port = cluster.await(TicketOperators.serve(system, 0)).localAddress().getPort();
      var client = cluster.remote().client(CODECS);
      for (Booking each : BOOKINGS) {
        cluster.await(client.proposeOnce(each, RequestId.forCommand(each.id()))).resultOrThrow();
      }

      assertThat(cluster.await(newestOfAnn(client, "")).resultOrThrow().rows())
          .extracting(ViewPage.Found::key)
          .containsExactly("b2", "b1");
      assertThat(cluster.await(client.find(UNPAID, Search.all())).resultOrThrow().rows())
          .hasSize(2);
      assertOperatorsSearch();
      assertThat(admin("views")).containsPattern("by-guest +ready +n1 +100% +3 +0");
      assertThat(admin("drop-view", "unpaid")).contains("a node runs the view");
      assertThat(admin("rebuild-view", "paid")).contains("there is no view");
      assertThat(admin("rebuild-view", "unpaid")).contains("The view is empty");
      assertThat(cluster.await(client.find(UNPAID, Search.all())).resultOrThrow().rows())
          .hasSize(2);
      assertDelayIsMeasured(system);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> RaftNode.get(system).start(application(system), UNPAID, UNPAID))
          .withMessageContaining("its own name");
    }
  }

  private void assertOperatorsSearch() throws InterruptedException {
    List<String> first = admin("find", "by-guest", "ann", "--limit", "1").lines().toList();
    assertThat(first.getFirst()).contains("b1", "booking", "\"guest\":\"ann\"");
    String token = first.getLast().replace("For more, add --page ", "");
    assertThat(admin("find", "by-guest", "ann", "--page", token)).contains("b2").hasLineCount(1);
    assertThat(admin("find", "by-guest", "text:7")).contains("b3").hasLineCount(1);
    assertThat(admin("find", "unpaid", "--before", "" + MONDAY)).contains("b3").hasLineCount(1);
    assertThat(admin("find", "unpaid", "--page", "?")).contains("page token");
    assertThat(admin("find", "paid")).contains("not started with a view");
  }

  private static void assertDelayIsMeasured(ActorSystem<Void> system) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .until(
            () -> {
              var registry = new SimpleMeterRegistry();
              try (var metrics = RaftMetrics.of(system)) {
                metrics.bindTo(registry);
                return registry
                        .find("raft.projection.delay")
                        .tag("projection", "view.unpaid")
                        .meter()
                    != null;
              }
            });
  }

  private String admin(String... arguments) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    new AdminTool("admin", "NODES", "http://127.0.0.1:" + port).run(List.of(arguments), out, out);
    return bytes.toString(UTF_8);
  }
}
