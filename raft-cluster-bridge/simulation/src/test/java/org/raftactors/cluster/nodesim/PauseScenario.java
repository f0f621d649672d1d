package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.PoisonPill;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage.Pause;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage.Resume;
import org.raftactors.cluster.nodesim.archive.Archives;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.planted.Switches;

/**
 * The orders of events around a pause that each condition of a restore point exists for. Only the
 * judges of the random schedules decide on the outcome.
 */
public final class PauseScenario {

  /** Decides what becomes of a message. The delivery may be dropped, delayed or run twice. */
  private interface Rule {
    void apply(Object message, Machine to, Runnable delivery);
  }

  static final Map<String, Consumer<PauseScenario>> ALL = new TreeMap<>();

  static {
    ALL.put("late pause", each -> each.delay(300, 300));
    ALL.put("expired pause", each -> each.delay(0, 700));
    ALL.put("second pause", PauseScenario::pauseAgain);
    ALL.put("restart in a pause", PauseScenario::restartAReplica);
    ALL.put("lost write", PauseScenario::loseAWrite);
    ALL.put("overwritten end", PauseScenario::overwriteTheEnd);
    ALL.put("lagging minority", PauseScenario::pauseAMinority);
    ALL.put("lagging learner", PauseScenario::pauseALearner);
    ALL.put("removal", PauseScenario::removeAPartition);
    ALL.put("split", PauseScenario::holdUpASplit);
    ALL.put("pruning", PauseScenario::outliveKeep);
    ALL.put("dead store", each -> each.archives.outliveADeadStore());
  }

  private static final PartitionId P1 = new PartitionId(1);
  private static final Rule DELIVER = (message, to, delivery) -> delivery.run();

  private final World world;
  private final Site site;
  private final Clusters clusters = new Clusters();
  private final Archives archives;
  private Rule rule = DELIVER;

  private PauseScenario(World world, String name) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("raft-actors.node.partitions", 1);
    settings.put("raft-actors.log-archive.max-pause", "500ms");
    settings.put("raft-actors.log-archive.base-every", "5s");
    if (name.equals("dead store")) {
      settings.putAll(LogArchiveScenariosTest.SHORT_LOGS);
    }
    Shape shape = new Shape(name.equals("lagging learner") ? 4 : 3, 0, 1_000_000, Map.of());
    this.world = world;
    this.site = new Site(world, WithArchive.of(shape, settings), clusters::observer);
    clusters.begin(site);
    Archives.addTo(site);
    this.archives = Archives.of(site).orElseThrow();
    site.network()
        .watch(
            (message, delivery) ->
                to -> {
                  // A delivery without a delay keeps its place among the messages of its
                  // connection.
                  boolean[] isNow = {true};
                  Executor when =
                      task -> (isNow[0] ? (Executor) Runnable::run : to.process()).execute(task);
                  rule.apply(
                      message,
                      machine(to.machine()),
                      () -> when.execute(() -> delivery.accept(to)));
                  isNow[0] = false;
                });
  }

  /**
   * Plays a scenario with a planted bug or with none, and returns the violation or an empty text.
   */
  public static String play(String name, String bug) throws IOException {
    try (World world = new World(1)) {
      try {
        return Switches.with(List.of(bug), () -> new PauseScenario(world, name).play(ALL.get(name)))
            .outcome();
      } catch (Violation violation) {
        return violation.getMessage();
      } finally {
        Files.write(
            NodeSimulationTest.output(name.replace(' ', '-') + "-" + bug + ".txt"),
            world.trace().lines());
      }
    }
  }

  private String play(Consumer<PauseScenario> scenario) {
    site.addFounders();
    site.machines().forEach(Machine::start);
    until(() -> site.serving().containsAll(site.machines()));
    archives.demandAPoint();
    await(clusters.clients().write(archiver().process(), "k0"));
    await(clusters.clients().writeInSession(archiver().process(), "k1"));
    lead(others(archiver()).get(0));
    archives.demandAPoint();
    scenario.accept(this);
    rule = DELIVER;
    site.network().heal();
    site.machines().forEach(Machine::start);
    until(() -> site.serving().containsAll(site.machines()));
    archives.judgeACalm();
    return "";
  }

  /** One node gets its requests late, while the other nodes resume and commit further writes. */
  private void delay(int pauseMillis, int resumeMillis) {
    Machine late = follower();
    rule =
        (message, to, delivery) -> {
          int millis =
              message instanceof Pause ? pauseMillis : message instanceof Resume ? resumeMillis : 0;
          later(to == late ? millis : 0, delivery);
        };
    writeFor(3);
  }

  /** The pause of a node expires, and a doubled request begins the next pause. */
  private void pauseAgain() {
    Machine late = follower();
    rule =
        (message, to, delivery) -> {
          later(to == late && message instanceof Resume ? 1_200 : 0, delivery);
          if (to == late && message instanceof Pause) {
            later(1_100, delivery);
          }
        };
    writeFor(4);
  }

  /** A paused replica writes an entry from after the instant, and recovers it in the same pause. */
  private void restartAReplica() {
    Machine late = follower();
    holdTheNextResume(late, 480);
    await(clusters.clients().write(leader().process(), "k0"));
    world.runFor(Duration.ofMillis(20));
    NodeProcess at = late.process();
    ActorPath replica = at.state().actors().get(P1).path();
    at.process()
        .execute(
            () ->
                at.system()
                    .classicSystem()
                    .actorSelection(replica.child("*").toString())
                    .tell(PoisonPill.getInstance(), null));
    world.runFor(Duration.ofSeconds(2));
  }

  /** A write has two copies. One node dies, and the other node cannot read its copy any more. */
  private void loseAWrite() {
    Machine leader = leader();
    Machine follower = follower();
    site.network().add(Network.Fault.cut(Set.of(leader.name()), Set.of(archiver().name())));
    await(clusters.clients().write(leader.process(), "k0"));
    leader.kill();
    assertThat(follower.cutPower(LastBatch.UNREADABLE)).isNotEmpty();
    follower.start();
    world.runFor(Duration.ofSeconds(10));
  }

  /** Only the leader has the target, and the next leader writes another entry at its index. */
  private void overwriteTheEnd() {
    Machine leader = leader();
    Machine follower = follower();
    holdTheNextResume(follower, 0);
    world.runFor(Duration.ofMillis(800));
    boolean[] hasResumed = {false};
    rule =
        (message, to, delivery) -> {
          hasResumed[0] |= message instanceof Resume && to == leader;
          if (!isAppend(message)) {
            delivery.run();
          }
        };
    var unused = clusters.clients().write(leader.process(), "k0");
    until(() -> hasResumed[0]);
    world.runFor(Duration.ofMillis(10));
    leader.kill();
    world.runFor(Duration.ofMillis(10));
    rule = DELIVER;
    world.runFor(Duration.ofSeconds(7));
  }

  private void pauseAMinority() {
    pauseOnlyLagging(List.of(archiver()));
    writeFor(3);
  }

  /** A lagging voter and a new learner pause, which are as many as a majority of the voters. */
  private void pauseALearner() {
    NodeProcess at = archiver().process();
    await(ApplicationCluster.send(at, () -> at.node().cluster().partitions().replicate(P1, 3)));
    until(
        () ->
            at.partitions().get(0).plan().isEmpty()
                && at.partitions().get(0).replicas().size() == 3);
    List<Machine> voters =
        at.partitions().get(0).replicas().stream()
            .map(each -> machine(each.node().value()))
            .toList();
    Machine free =
        site.machines().stream().filter(each -> !voters.contains(each)).findAny().orElseThrow();
    List<Machine> lagging = List.of(free, free == archiver() ? voters.get(0) : archiver());
    lead(voters.stream().filter(each -> !lagging.contains(each)).findFirst().orElseThrow());
    archives.demandAPoint();
    pauseOnlyLagging(lagging);
    await(ApplicationCluster.send(at, () -> at.node().cluster().partitions().replicate(P1, 4)));
    writeFor(5);
  }

  private void pauseOnlyLagging(List<Machine> lagging) {
    rule =
        (message, to, delivery) -> {
          if (lagging.contains(to) ? !isAppend(message) : !(message instanceof Pause)) {
            delivery.run();
          }
        };
  }

  /** A named partition is removed between the instant and the reading of the map. */
  private void removeAPartition() {
    NodeProcess at = archiver().process();
    await(ApplicationCluster.send(at, () -> at.node().cluster().partitions().create("one")));
    world.runFor(Duration.ofSeconds(3));
    archives.demandAPoint();
    holdTheNextResume(follower(), 1_900);
    await(ApplicationCluster.send(at, () -> at.node().cluster().partitions().remove("one")));
    world.runFor(Duration.ofSeconds(3));
  }

  /** The parent has given keys away, and the map cannot record that for some seconds. */
  private void holdUpASplit() {
    long[] parent = {0};
    rule =
        (message, to, delivery) -> {
          if (message instanceof PeerMessage peer
              && peer.message() instanceof AppendRequest append) {
            if (append.entries().stream()
                .anyMatch(each -> Attachment.of(each) instanceof Attachment.Split)) {
              parent[0] = peer.group();
            } else if (parent[0] != 0 && parent[0] != peer.group()) {
              return;
            }
          }
          delivery.run();
        };
    NodeProcess at = archiver().process();
    await(ApplicationCluster.send(at, () -> at.node().cluster().partitions().split(P1)));
    until(() -> parent[0] != 0);
    world.runFor(Duration.ofSeconds(3));
    rule = DELIVER;
    until(() -> at.partitions().size() == 2);
  }

  /** The partition falls idle, so all later points need the base that the horizon names. */
  private void outliveKeep() {
    world.runFor(Duration.ofSeconds(40));
  }

  /** Runs until the next instant, of which a node learns only after a delay. */
  private void holdTheNextResume(Machine late, int millis) {
    boolean[] isHeld = {false};
    rule =
        (message, to, delivery) -> {
          isHeld[0] |= message instanceof Resume && to == late;
          later(message instanceof Resume && to == late ? millis : 0, delivery);
        };
    until(() -> isHeld[0]);
    rule = DELIVER;
    world.runFor(Duration.ofMillis(5));
  }

  private void writeFor(int seconds) {
    NodeProcess at = leader().process();
    for (int left = seconds * 25; left > 0; left--) {
      var unused = clusters.clients().write(at, Clients.KEYS.get(left % Clients.KEYS.size()));
      world.runFor(Duration.ofMillis(40));
    }
  }

  private void later(int millis, Runnable delivery) {
    if (millis == 0) {
      delivery.run();
    } else {
      world.after(Duration.ofMillis(millis), delivery);
    }
  }

  private static boolean isAppend(Object message) {
    return message instanceof PeerMessage peer && peer.message() instanceof AppendRequest;
  }

  private void lead(Machine next) {
    NodeProcess at = next.process();
    await(
        ApplicationCluster.send(
            at, () -> at.node().leaders().transfer(P1, new NodeId(next.nodeId()))));
    until(() -> leads(next, P1));
  }

  private Machine archiver() {
    return leaderOf(new PartitionId(0));
  }

  private Machine leader() {
    return leaderOf(P1);
  }

  private Machine follower() {
    return others(archiver(), leader()).get(0);
  }

  private Machine leaderOf(PartitionId partition) {
    return site.serving().stream().filter(each -> leads(each, partition)).findFirst().orElseThrow();
  }

  private static boolean leads(Machine machine, PartitionId partition) {
    return Monitor.get(machine.process().system()).leads(partition);
  }

  private List<Machine> others(Machine... these) {
    return site.machines().stream().filter(each -> !List.of(these).contains(each)).toList();
  }

  private Machine machine(String name) {
    return site.machines().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private void await(CompletableFuture<?> answer) {
    until(answer::isDone);
    assertThat(answer.join()).isNotEqualTo(false);
  }

  private void until(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(1))).isTrue();
  }
}
