package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RaftView;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;

/**
 * Simulated nodes with views, each of which can get another build. The value of a row is a word and
 * some numbers, and {@link #BY_NUMBER} lists the row under each of its numbers.
 */
final class ViewCluster implements AutoCloseable {
  static final Codecs<String, String, String> CODECS =
      Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key);
  static final RaftView<String> BY_NUMBER = view("numbers", ViewCluster::termsOf);
  static final List<String> NAMES = List.of("r/0", "r/1", "r/2", "r/3");
  private static final Duration LONG = Duration.ofMinutes(3);

  /**
   * "KEY put NAME VALUE" writes a row, and "KEY erase" deletes all. "KEY version N" gives the key
   * the rows of {@link #rowsOf}, unless it has a later version, so a late command changes nothing.
   * "KEY send COMMAND" and "KEY later COMMAND" make a message and a scheduled command.
   */
  record Shelf() implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 4);
      Rows rows = state.of(words[0]);
      switch (words[1]) {
        case "put" -> rows.put(words[2], PlainCodecs.TEXT, words[3]);
        case "send" -> rows.send(words[2] + " " + words[3]);
        case "later" ->
            rows.schedule("due", context.timestamp().plusSeconds(1), words[2] + " " + words[3]);
        case "erase" -> rows.deleteRange(RowRange.all());
        default -> advance(rows, words[0], Integer.parseInt(words[2]));
      }
      return "done";
    }

    private static void advance(Rows rows, String key, int version) {
      if (version > rows.get("version", Integer.class).orElse(0)) {
        rows.put("version", Integer.class, version);
        if (version % 2 == 0) {
          rows.deleteRange(RowRange.withPrefix("r/"));
        } else {
          NAMES.forEach(rows::delete);
        }
        rowsOf(key, version).forEach((name, value) -> rows.put(name, PlainCodecs.TEXT, value));
      }
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
    }
  }

  final World world;
  final Site site;
  private final Map<Machine, List<RaftView<?>>> builds = new HashMap<>();
  private final Map<NodeProcess, RaftClient<String, String, String>> clients = new HashMap<>();
  private List<RaftView<?>> usualBuild;
  private int writes;

  /** Prepares nodes with two partitions, without starting them. */
  ViewCluster(long seed, int nodes, RaftView<?>... views) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put(StateDisk.SETTING, true);
    settings.put("raft-actors.node.partitions", 2);
    settings.put("raft-actors.sleep.after", "2s");
    usualBuild = List.of(views);
    world = new World(seed);
    site = new Site(world, new Shape(nodes, 0, 1_000_000, settings), machine -> null);
    site.onNewMachine(machine -> machine.install(process -> start(machine, process)));
    site.addFounders();
  }

  private CompletionStage<Started> start(Machine at, NodeProcess process) {
    var factory = StateStore.get(process.system()).recording(new Shelf());
    var application = RaftApplication.of(CODECS, factory);
    clients.put(process, process.node().client(application));
    return process.node().start(application, List.of(), builds.getOrDefault(at, usualBuild));
  }

  static RaftView<String> view(String name, Function<String, List<Term>> terms) {
    return new RaftView<>(name, "r/", PlainCodecs.TEXT, terms);
  }

  static List<Integer> numbersOf(String value) {
    return Stream.of(value.split(" ")).skip(1).map(Integer::valueOf).distinct().sorted().toList();
  }

  static List<Term> termsOf(String value) {
    return numbersOf(value).stream().map(Term::of).toList();
  }

  /** Returns the rows of a key in a version, by their names. */
  static Map<String, String> rowsOf(String key, int version) {
    Random random = new Random(key.hashCode() * 1_000_003L + version * 7_919L);
    Map<String, String> rows = new TreeMap<>();
    for (String name : version == 0 ? List.<String>of() : NAMES) {
      StringBuilder value = new StringBuilder("v" + version);
      random.ints(random.nextInt(3), -2, 3).forEach(number -> value.append(' ').append(number));
      if (random.nextInt(5) > 0) {
        rows.put(name, value.toString());
      }
    }
    return rows;
  }

  ViewCluster bound(String name, int value) {
    site.part(SmallSteps.class).set(name, value);
    return this;
  }

  ViewCluster start() {
    List<Machine> wanted = site.machines().stream().filter(each -> !each.isRetired()).toList();
    wanted.forEach(Machine::start);
    until("all nodes serve", () -> site.serving().containsAll(wanted));
    return this;
  }

  Machine node(int number) {
    return site.machines().get(number - 1);
  }

  Machine any() {
    return site.serving().getFirst();
  }

  /** Stops a node in order, and starts it with other views. */
  void deploy(Machine machine, RaftView<?>... views) {
    machine.stop();
    until(machine + " ends", () -> machine.process() == null);
    builds.put(machine, List.of(views));
    machine.start();
    until(machine + " serves", () -> site.serving().contains(machine));
  }

  void deployEverywhere(RaftView<?>... views) {
    usualBuild = List.of(views);
    site.machines().forEach(machine -> deploy(machine, views));
  }

  void pass(int seconds) {
    world.runFor(Duration.ofSeconds(seconds));
  }

  void until(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, LONG))
        .as(() -> what + ", after\n" + String.join("\n", lastLines()))
        .isTrue();
  }

  private List<String> lastLines() {
    List<String> lines = world.trace().lines();
    return lines.subList(Math.max(0, lines.size() - 25), lines.size());
  }

  <T> CompletableFuture<T> send(
      Machine at, Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    NodeProcess process = at.process();
    return CompletableFuture.supplyAsync(() -> clients.get(process), process.process())
        .thenCompose(request);
  }

  <T> T answer(CompletableFuture<T> request) {
    until("an answer", request::isDone);
    return request.join();
  }

  <T> T ask(Machine at, Function<RaftNode, CompletionStage<T>> request) {
    return answer(send(at, client -> request.apply(at.process().node())));
  }

  void write(String command) {
    RequestId id = RequestId.forCommand("write " + ++writes);
    var result = answer(send(any(), client -> client.proposeOnce(command, id, LONG)));
    assertThat(result).isInstanceOf(ProposalResult.Committed.class);
  }

  /** Gives each of the first keys one row, whose number is that of the key. */
  void fill(int keys) {
    IntStream.range(0, keys).forEach(i -> write("k%s put r/0 v %s".formatted(i, i)));
  }

  ReadResult<ViewPage<String>> find(Machine at, RaftView<String> view, Search search) {
    return answer(send(at, client -> client.find(view, search)));
  }

  /** Returns the code of the cause, or else the keys, as in "k0 k1". */
  String outcome(Machine at, RaftView<String> view) {
    return textOf(find(at, view, Search.all()));
  }

  static String textOf(ReadResult<ViewPage<String>> result) {
    return result instanceof Rejection no
        ? no.cause().code()
        : String.join(" ", result.resultOrThrow().rows().stream().map(row -> row.key()).toList());
  }

  /** Repeats a search until it is answered, and returns the keys of that first answer. */
  String firstAnswer(Machine at, RaftView<String> view) {
    for (int i = 0; i < 60; i++, pass(1)) {
      if (find(at, view, Search.all()) instanceof ReadResult.Answered<ViewPage<String>> answer) {
        return textOf(answer);
      }
    }
    return outcome(at, view) + " after\n" + String.join("\n", lastLines());
  }

  Views.Summary summary(String view) {
    return ask(any(), node -> node.views().list()).stream()
        .filter(each -> each.name().equals(view))
        .findFirst()
        .orElseThrow();
  }

  List<String> findings() {
    return ask(any(), node -> node.cluster().explain()).findings().stream()
        .map(each -> each.code() + ": " + each.text())
        .toList();
  }

  byte[] backup() {
    NodeProcess at = any().process();
    return answer(
        at.process()
            .callBlocking(
                () -> {
                  try (InputStream stream = at.node().backup(LONG)) {
                    return stream.readAllBytes();
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                }));
  }

  @Override
  public void close() {
    world.close();
  }
}
