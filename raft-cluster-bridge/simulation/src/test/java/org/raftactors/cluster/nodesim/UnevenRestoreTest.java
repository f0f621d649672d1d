package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** The restore of an uneven backup has left pairs that do not fit in two named applications. */
@Tag("long")
class UnevenRestoreTest {

  private static final List<String> KEYS = IntStream.range(0, 6).mapToObj(i -> "k" + i).toList();

  private final SteeredCluster cluster =
      new SteeredCluster(
          1, Map.of(StateDisk.SETTING, true, "raft-actors.node.partitions", 1), false);
  private final Machine machine = cluster.node(1);
  private final List<String> names = new ArrayList<>(List.of("first", "second"));
  private final Map<String, RaftClient<String, String, String>> clients = new TreeMap<>();

  /** A command is a key, and perhaps another key to which it sends a message. */
  private record Sending() implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] keys = command.split(" ", -1);
      state.of(keys[0]).put("last", Ledger.CODECS.result(), command);
      if (keys.length > 1) {
        state.of(keys[0]).send(keys[1]);
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
    }
  }

  @BeforeEach
  void restore() throws IOException {
    machine.install(
        at -> {
          var application =
              RaftApplication.of(
                  Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key),
                  StateStore.get(at.system()).recording(new Sending()));
          var named = names.stream().map(it -> NamedApplication.of(it, 2, application)).toList();
          var started = at.node().start(application, named);
          named.forEach(each -> clients.put(each.name(), at.node().client(each)));
          return started;
        });
    cluster.start();
    byte[] backup = unevenBackup();
    machine.wipe();
    Restoring.atOnce(machine, backup);
    cluster.start();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Takes a backup as release 0.8.0 does, and sends messages between its snapshots. */
  private byte[] unevenBackup() {
    NodeProcess at = machine.process();
    at.state().levels().heard(new NodeId(machine.nodeId()), FormatLevel.BASE);
    InputStream stream =
        cluster.answer(at.process().callBlocking(() -> at.node().backup(ApplicationCluster.LONG)));
    at.state().levels().heard(new NodeId(machine.nodeId()), FormatLevel.NEWEST);
    var backup = new ByteArrayOutputStream();
    while (cluster.answer(at.process().callBlocking(() -> copySome(stream, backup)))) {
      for (String name : names) {
        KEYS.forEach(key -> propose(name, "k0 " + key).resultOrThrow());
      }
      cluster.pass(1);
    }
    return backup.toByteArray();
  }

  private static boolean copySome(InputStream from, ByteArrayOutputStream to) {
    try {
      byte[] part = new byte[1 << 16];
      int count = from.read(part);
      to.write(part, 0, Math.max(0, count));
      return count >= 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ProposalResult<String> propose(String name, String command) {
    return cluster.ask(machine, node -> Objects.requireNonNull(clients.get(name)).propose(command));
  }

  private List<StalledPair> pairs() {
    return cluster.ask(machine, node -> node.cluster().stalledPairs());
  }

  private void assertHeld(String name) {
    assertThat(propose(name, "k0"))
        .isInstanceOfSatisfying(
            Rejection.class, it -> assertThat(it.cause()).isEqualTo(RejectCause.MESSAGES_DIFFER));
  }

  @Test
  void repair_releasesItsKeysWithinSeconds_afterAuditsHaveFailed() {
    names.remove("second");
    machine.kill();
    cluster.start().pass(60);
    cluster.ask(machine, node -> node.cluster().partitions().remove("raft-actors.app/second"));
    cluster.pass(20);
    assertHeld("first");

    pairs().forEach(pair -> cluster.ask(machine, node -> node.cluster().redeliverOld(pair)));
    cluster.pass(6);

    assertThat(propose("first", "k0")).isInstanceOf(ProposalResult.Committed.class);
  }
}
