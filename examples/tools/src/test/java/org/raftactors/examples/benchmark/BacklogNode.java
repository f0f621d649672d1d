package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** A node of {@link CallBacklogIT}. Its provider of charges is dead until it is told to return. */
final class BacklogNode {

  /** The key that makes all charges. If it is empty, each charge has its own key. */
  static final String ONE_KEY = System.getProperty("backlog.key", "");

  /** Retries get so many of the default places, and those of one key get half of them. */
  static final int OLD_PLACES = ONE_KEY.isEmpty() ? 12 : 6;

  /** Of so many attempts, the first {@link #OLD_PLACES} wait for each other. */
  static final int WAVE = 1_000;

  private static final int CHARGES_OF_A_BILL = 100;

  sealed interface Command {
    String key();
  }

  record Bill(String key, long first) implements Command {}

  record Notify(String key) implements Command {}

  /** Adds one to the count of a reference and to a total. */
  record Count(String key, String reference, String total) implements Command {
    Count(String key, String total) {
      this(key, key, total);
    }
  }

  record Charge(String reference, long cents) {}

  record Mail(String to) {}

  /** It needs a single partition, because each command touches several keys. */
  private static final class Shop implements DiskMachine<Command, String, Long> {
    @Override
    public Long apply(ApplyContext context, Command command, DiskState state) {
      if (command instanceof Bill bill) {
        Instant deadline = context.timestamp().plus(Duration.ofHours(23));
        for (int i = 0; i < CHARGES_OF_A_BILL; i++) {
          String invoice = "invoice" + (bill.first() + i);
          String key = ONE_KEY.isEmpty() ? invoice : ONE_KEY;
          rowsOf(key, state)
              .call(new Charge(invoice, 999), deadline, new Count(key, invoice, "late"));
        }
      } else if (command instanceof Count count) {
        boolean isFirst = raise(rowsOf(count.reference(), state)) == 1;
        raise(rowsOf(isFirst ? count.total() : "twice", state));
      } else {
        state.of(command.key()).call(new Mail(command.key()));
      }
      return 0L;
    }

    private static Rows rowsOf(String key, DiskState state) {
      var unused = state.owns(key);
      return state.of(key);
    }

    private static long raise(Rows rows) {
      long next = rows.get("count", Long.class).orElse(0L) + 1;
      rows.put("count", Long.class, next);
      return next;
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("count", Long.class).orElse(0L);
    }
  }

  private final Attempts attempts;
  private final RaftClient<Command, String, Long> client;
  private final AtomicLong charges = new AtomicLong();
  private final AtomicLong together = new AtomicLong();
  private final Map<Long, CountDownLatch> waves = new ConcurrentHashMap<>();
  private volatile boolean isBack;

  private BacklogNode(ActorSystem<Void> system) {
    Calls<Command> calls =
        Calls.of(Command.class)
            .on("charge", Charge.class, (call, it) -> charge(call.key(), it))
            .on("mail", Mail.class, (call, it) -> new Count(it.to(), "mailed"));
    var codecs =
        Codecs.of(Command.class, String.class, Long.class).withKeys(Command::key, key -> key);
    var application =
        RaftApplication.of(codecs, StateStore.get(system).recording(new Shop(), calls));
    RaftNode.get(system).start(application).toCompletableFuture().join();
    client = RaftNode.get(system).client(application);
    attempts = Attempts.get(system);
  }

  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    var config = BenchmarkServer.configuration(arguments);
    var node = new BacklogNode(ActorSystem.create(Behaviors.empty(), "backlog", config));
    sayings.say("ready");
    sayings.obey(words -> sayings.say("done " + node.obey(words)));
  }

  private Command charge(String key, Charge charge) throws IOException, InterruptedException {
    if (!isBack) {
      throw new IOException("the provider is dead");
    }
    long number = charges.getAndIncrement();
    if (number % WAVE < OLD_PLACES) {
      CountDownLatch wave =
          waves.computeIfAbsent(number / WAVE, any -> new CountDownLatch(OLD_PLACES));
      wave.countDown();
      wave.await();
      together.incrementAndGet();
    }
    return new Count(key, charge.reference(), "paid");
  }

  private ObjectNode obey(List<String> words) throws IOException {
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    return switch (words.get(0)) {
      case "bill" -> {
        long first = Long.parseLong(words.get(1));
        long bills = (Long.parseLong(words.get(2)) - first) / CHARGES_OF_A_BILL;
        yield write(bills, 8, i -> new Bill("bills", first + i * CHARGES_OF_A_BILL));
      }
      case "mail" -> write(Long.parseLong(words.get(1)), 64, i -> new Notify(newKey()));
      case "write" -> write(Long.parseLong(words.get(1)), 64, i -> new Count(newKey(), "written"));
      case "read" -> new Callers(i -> i < 1, i -> read(words.get(1))).run(1);
      case "return" -> {
        isBack = true;
        yield answer;
      }
      case "heap" -> {
        ManagementFactory.getMemoryMXBean().gc();
        yield answer.put(
            "mib", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20);
      }
      case "status" -> status(answer);
      default -> throw Sayings.unknown(words);
    };
  }

  private ObjectNode status(ObjectNode answer) {
    for (KindStatus kind : attempts.status()) {
      if (kind.kind().equals("charge")) {
        answer.put("failed", kind.failed());
        answer.put("waiting", kind.waiting().stream().mapToLong(KindStatus.Waiting::count).sum());
      }
    }
    return answer.put("charges", charges.get()).put("together", together.get());
  }

  private static String newKey() {
    return UUID.randomUUID().toString();
  }

  private Callers.Request read(String key) {
    return () -> client.read(key, ReadLevel.LINEARIZABLE).thenApply(it -> it.resultOrThrow());
  }

  private ObjectNode write(long count, int window, LongFunction<Command> commands) {
    LongFunction<Callers.Request> requests =
        i -> {
          Command command = commands.apply(i);
          RequestId id = RequestId.forCommand(newKey());
          return () -> client.proposeOnce(command, id).thenApply(it -> it.resultOrThrow());
        };
    return new Callers(i -> i < count, requests).run(window);
  }
}
