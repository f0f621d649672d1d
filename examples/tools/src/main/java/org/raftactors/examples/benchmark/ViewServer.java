package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;

/** A node with bookings, and with a view that finds the 50 bookings of each guest. */
final class ViewServer {

  /** The property with the length of each booking's note. A booking has about 30 further bytes. */
  private static final int NOTE = Integer.getInteger("benchmark.note-bytes", 72);

  private static final int OF_A_HOTEL = 100;
  private static final int OF_A_GUEST = 50;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  record Booking(String guest, int number, String note) {}

  /** Writes consecutive bookings of one hotel, which belong to consecutive guests. */
  record Book(int first, int count, int guests) {
    String hotel() {
      return "hotel" + first / OF_A_HOTEL;
    }
  }

  private static final RaftView<Booking> BY_GUEST =
      RaftView.of("by-guest", "booking/", Booking.class, it -> List.of(Term.of(it.guest())));

  private record Hotels() implements DiskMachine<Book, String, String> {
    @Override
    public String apply(ApplyContext context, Book book, DiskState state) {
      for (int i = book.first(); i < book.first() + book.count(); i++) {
        String note = Base64.getEncoder().encodeToString(Work.noise(NOTE * 3 / 4));
        var booking = new Booking("guest" + i % book.guests(), i, note);
        state.of(book.hotel()).put("booking/" + i, Booking.class, booking);
      }
      return "";
    }

    @Override
    public String query(String hotel, DiskState state) {
      return "";
    }
  }

  private final RaftNode node;
  private final RaftClient<Book, String, String> client;
  private int rows;

  private ViewServer(ActorSystem<?> system) {
    var codecs = Codecs.of(Book.class, String.class, String.class).withKeys(Book::hotel, it -> it);
    var application = RaftApplication.of(codecs, StateStore.get(system).recording(new Hotels()));
    node = RaftNode.get(system);
    node.start(application, BY_GUEST).toCompletableFuture().join();
    client = node.client(application);
  }

  /**
   * Runs one process.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if it cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    var config = ConfigFactory.load(WalletServer.configuration(arguments));
    var server = new ViewServer(ActorSystem.create(Behaviors.empty(), "wallet", config));
    sayings.say("ready");
    sayings.obey(
        words -> sayings.inBackground(same -> sayings.say("done " + server.obey(same)), words));
  }

  private synchronized ObjectNode obey(List<String> words) throws Exception {
    int number = Integer.parseInt(words.get(1));
    return switch (words.get(0)) {
      case "fill" -> fill(number);
      case "build" -> build();
      case "find" -> find(Duration.ofMillis(number), false);
      case "find-after-write" -> amidWrites(Duration.ofMillis(number));
      default -> throw Sayings.unknown(words);
    };
  }

  private ObjectNode fill(int count) throws InterruptedException {
    rows = count;
    ObjectNode figures =
        new Callers(i -> i * OF_A_HOTEL < rows, i -> () -> book((int) i * OF_A_HOTEL, OF_A_HOTEL))
            .run(8);
    awaitTheView();
    return figures;
  }

  private CompletableFuture<Long> book(int first, int count) {
    return client
        .propose(new Book(first, count, rows / OF_A_GUEST))
        .thenApply(outcome -> (long) outcome.resultOrThrow().length())
        .toCompletableFuture();
  }

  private ObjectNode build() throws InterruptedException {
    long began = System.nanoTime();
    node.views().rebuild(BY_GUEST.name()).toCompletableFuture().join();
    awaitTheView();
    double seconds = (System.nanoTime() - began) / 1e9;
    var view = node.views().list().toCompletableFuture().join().getFirst();
    if (view.rows() != rows) {
      throw new IllegalStateException("the view has " + view.rows() + " of " + rows + " rows");
    }
    return Results.figures()
        .put("ops_s", Math.round(rows / seconds))
        .put(FeatureRow.REMARK, "The view takes " + (view.bytes() >> 20) + " MiB.");
  }

  private void awaitTheView() throws InterruptedException {
    LongPredicate inTime = Callers.during(PATIENCE);
    while (client.find(BY_GUEST, Search.of("")).toCompletableFuture().join()
        instanceof Rejection no) {
      if (!inTime.test(0) || no.cause().equals(RejectCause.VIEW_TOO_LARGE)) {
        throw new IllegalStateException("the view does not answer: " + no);
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  /** Times one search after the other, but not the writes before them. */
  private ObjectNode find(Duration time, boolean writesFirst) {
    Histogram micros = new Histogram(2);
    for (LongPredicate inTime = Callers.during(time);
        micros.getTotalCount() == 0 || inTime.test(0); ) {
      int row = ThreadLocalRandom.current().nextInt(rows);
      if (writesFirst) {
        book(row, 1).join();
      }
      long began = System.nanoTime();
      var found = client.find(BY_GUEST, Search.of("guest" + row % (rows / OF_A_GUEST)));
      int size = found.toCompletableFuture().join().resultOrThrow().rows().size();
      micros.recordValue((System.nanoTime() - began) / 1_000);
      if (size != OF_A_GUEST) {
        throw new IllegalStateException("a guest has " + size + " of " + OF_A_GUEST + " bookings");
      }
    }
    return Results.figures()
        .put("ms", micros.getValueAtPercentile(50) / 1e3)
        .put("p50_us", micros.getValueAtPercentile(50))
        .put("p99_us", micros.getValueAtPercentile(99));
  }

  private ObjectNode amidWrites(Duration time) {
    var searches = FeatureServer.inThread(() -> find(time, true));
    for (long due = System.nanoTime(); !searches.isDone(); due += 1_000_000) {
      Callers.waitUntil(due);
      var unused = book(ThreadLocalRandom.current().nextInt(rows), 1);
    }
    return searches.join();
  }
}
