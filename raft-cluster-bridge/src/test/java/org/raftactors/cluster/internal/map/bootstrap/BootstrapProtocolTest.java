package org.raftactors.cluster.internal.map.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class BootstrapProtocolTest {

  private final World world = new World("n1", "n2", "n3");

  private void bootstrap() {
    world.ids.forEach(world::up);
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started != null);
  }

  @Test
  void allNodes_becomeOneCluster() {
    bootstrap();
    assertThat(world.active).hasSize(1);
    NodeRecord record = world.active.values().iterator().next();
    assertThat(record.stores())
        .containsExactly(
            Map.entry("n1", "store-n1-1"),
            Map.entry("n2", "store-n2-2"),
            Map.entry("n3", "store-n3-3"));
  }

  @Test
  void clusterOfOneNode_needsNobody() {
    World alone = new World("n1");
    alone.up("n1");
    alone.settle();
    assertThat(alone.node("n1").started).isNotNull();
    assertThat(alone.node("n1").protocol.greeting().confirmed()).isTrue();
  }

  @Test
  @DisplayName(
      "L-8: a cluster begins with all of its nodes, not with those that happen to be there")
  void majority_doesNotSufficeToBegin() {
    world.up("n1");
    world.up("n2");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started == null && node.writing == null);
    assertThat(world.node("n1").protocol.waitsFor(world.now)).contains("[n3]");
    world.up("n3");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started != null);
  }

  @Test
  void nodeThatHearsAll_namesTheNodeThatIsToCreateTheCluster() {
    world.up("n2");
    world.up("n1");
    world.up("n3");
    var second = world.node("n2").protocol;
    var unused = second.heard(world.node("n1").protocol.greeting(), world.now);
    unused = second.heard(world.node("n3").protocol.greeting(), world.now);

    assertThat(second.waitsFor(world.now)).contains("node n1 is to create").doesNotContain("[]");
  }

  @Test
  void nodeThatWasThereOnce_doesNotCountAsPresent() {
    world.up("n1");
    world.up("n2");
    world.settle();
    world.crash("n2", false);
    world.wipe("n2");
    world.now += 10 * World.PRESENCE;
    world.up("n3");
    world.settle();
    assertThat(world.node("n1").writing).isNull();
    world.up("n2");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started != null);
    assertThat(world.active.values().iterator().next().stores())
        .containsEntry("n2", world.disk("n2").store);
  }

  @Test
  void diskLostDuringTheFirstStart_isReportedWithWhatToEmpty() {
    world.ids.forEach(world::up);
    world.hello("n2");
    world.hello("n3");
    while (world.node("n1").writing == null) {
      world.deliver(0);
    }
    world.network.clear();
    world.crash("n1", true);
    world.crash("n2", false);
    world.wipe("n2");
    world.up("n1");
    world.up("n2");
    world.settle();
    assertThat(world.node("n2").refused)
        .contains("[n1, n2, n3]", "empty the data directory", "nothing was ever stored");
    assertThat(world.node("n1").warnings)
        .anyMatch(text -> text.contains("n2 came with") && text.contains("empty the data"));
    world.ids.forEach(id -> world.crash(id, false));
    world.ids.forEach(world::wipe);
    bootstrap();
  }

  @Test
  void founderThatWasRemovedBeforeItBecameActive_endsForGood() {
    bootstrap();
    world.ids.forEach(id -> world.crash(id, false));
    world.disk("n3").events.removeIf(RecordEvent.Activated.class::isInstance);
    World.Node founder = world.up("n3");

    world.execute(founder, founder.protocol.left());
    world.written("n3");

    assertThat(founder.refused).contains("n3 has left cluster");
    assertThat(world.up("n3").refused).contains("n3 has left cluster");
  }

  @Test
  void nodeWithARecord_startsAtOnce_withoutPeers() {
    bootstrap();
    world.crash("n1", false);
    world.crash("n2", false);
    world.crash("n3", false);
    World.Node alone = world.up("n2");
    assertThat(alone.started).isNotNull();
    assertThat(alone.protocol.greeting().confirmed()).isFalse();
  }

  @Test
  @DisplayName("78: a node that lost its disk does not come back under its id")
  void wipedNode_isRefusedAndTheOthersContinue() {
    bootstrap();
    String lost = world.disk("n3").store;
    world.crash("n3", false);
    world.wipe("n3");
    world.up("n3");
    world.settle();
    assertThat(world.node("n3").refused)
        .contains("n3", lost, world.disk("n3").store, "/data/n3", "replaces = n3");
    assertThat(world.node("n1").refused).isNull();
    assertThat(world.node("n1").warnings).anyMatch(text -> text.contains("n3 came with store"));
    assertThat(world.active).hasSize(1);
  }

  @Test
  void wipedNodes_areBlockedByTheOneThatKeptItsRecord() {
    bootstrap();
    world.ids.forEach(id -> world.crash(id, false));
    world.wipe("n1");
    world.wipe("n2");
    world.up("n1");
    world.up("n2");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started == null && node.refused == null);
    world.up("n3");
    world.settle();
    assertThat(world.node("n1").refused).isNotNull();
    assertThat(world.node("n2").refused).isNotNull();
    assertThat(world.node("n3").started).isNotNull();
    assertThat(world.active).hasSize(1);
  }

  @Test
  void storeWithoutItsRecord_isRefused() {
    bootstrap();
    world.crash("n2", false);
    world.disk("n2").events.clear();
    world.up("n2");
    world.settle();
    assertThat(world.node("n2").refused).contains("the store has lost data");
    assertThat(world.node("n2").started).isNull();
  }

  @Test
  void swappedDataDirectories_areNoticedAtOnce() {
    bootstrap();
    world.crash("n1", false);
    world.crash("n2", false);
    World.Disk first = world.disk("n1");
    world.disks.put("n1", world.disk("n2"));
    world.disks.put("n2", first);
    assertThat(world.up("n1").refused).contains("node-id is n1", "that of node n2", "/data/n1");
    assertThat(world.up("n2").refused).contains("node-id is n2", "that of node n1");
    assertThat(world.node("n1").started).isNull();
  }

  @Test
  void changedSettings_areWithoutEffect_onceTheClusterExists() {
    bootstrap();
    NodeRecord record = world.node("n1").started;
    world.crash("n1", false);
    assertThat(world.up("n1", List.of("n1", "n2"), 5).started).isEqualTo(record);
  }

  @Test
  void changedInitialNodes_areRefused_untilTheClusterHasBegun() {
    world.ids.forEach(world::up);
    world.hello("n2");
    world.hello("n3");
    while (world.node("n1").writing == null) {
      world.deliver(0);
    }
    world.network.clear();
    world.crash("n1", true);
    assertThat(world.up("n1", List.of("n1", "n2"), 4).refused)
        .contains("raft-actors.node.initial-nodes names [n1, n2]", "[n1, n2, n3]");
  }

  @Test
  void emptyNodeWithOtherSettings_isRefusedByACluster() {
    bootstrap();
    world.crash("n3", false);
    world.wipe("n3");
    world.up("n3", List.of("n1", "n3"), 4);
    world.settle();
    assertThat(world.node("n3").refused).contains("correct raft-actors.node.initial-nodes");
  }

  @Test
  void emptyNodesWithDifferentSettings_waitAndSaySo() {
    world.up("n1");
    world.up("n2", world.ids, 5);
    world.up("n3");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started == null && node.refused == null);
    assertThat(world.node("n1").warnings).anyMatch(text -> text.contains("n2 is configured with"));
    world.crash("n2", false);
    world.up("n2");
    world.settle();
    assertThat(world.running()).allMatch(node -> node.started != null);
  }

  @Test
  void twoNodesWithCopiesOfOneStore_areRefused() {
    world.disks.put("n3", new World.Disk(world.disk("n2").store));
    world.ids.forEach(world::up);
    world.settle();
    assertThat(world.node("n1").refused).contains("the same store");
    assertThat(world.running()).allMatch(node -> node.started == null);
  }

  @Test
  void nodeOfAnotherCluster_givesWayToAConfirmedOne() {
    bootstrap();
    World other = new World("n1", "n2", "n3");
    other.wipe("n3");
    other.ids.forEach(other::up);
    other.settle();
    world.crash("n3", false);
    World.Disk foreign = other.disk("n3");
    RecordEvent.Prepared prepared = (RecordEvent.Prepared) foreign.events.get(0);
    NodeRecord renamed =
        new NodeRecord(
            "cluster-other", prepared.record().partitions(), prepared.record().stores(), "");
    foreign.events.set(0, new RecordEvent.Prepared(RecordEvent.VERSION, "n3", renamed));
    foreign.events.set(1, new RecordEvent.Activated(RecordEvent.VERSION, "cluster-other"));
    world.disks.put("n3", foreign);
    renamed.stores().values().forEach(store -> world.everHeld.put(store, renamed));
    world.up("n3");
    world.settle();
    assertThat(world.node("n3").refused).contains("cluster-other", "another cluster");
    assertThat(world.node("n1").refused).isNull();
    assertThat(world.node("n2").refused).isNull();
  }

  @Test
  void unconfirmedNodesOfTwoClusters_ignoreEachOther_untilOneIsConfirmed() {
    NodeRecord foreign =
        new NodeRecord("cluster-other", 4, Map.of("n1", "a", "n2", "b", "n3", "c"), "");
    bootstrap();
    world.ids.forEach(id -> world.crash(id, false));
    World.Node first = world.up("n1");
    Greeting stranger =
        new Greeting("n3", "c", world.ids, 4, Optional.of(foreign), true, false, "");
    world.deliver(new World.Packet("n1", stranger));
    assertThat(first.refused).isNull();
    assertThat(first.warnings).anyMatch(text -> text.contains("they ignore each other"));
    Greeting confirmed =
        new Greeting("n3", "c", world.ids, 4, Optional.of(foreign), true, true, "");
    world.deliver(new World.Packet("n1", confirmed));
    assertThat(first.refused).contains("cluster-other");
  }

  @Test
  void confirmedNode_neverGivesWay() {
    bootstrap();
    NodeRecord foreign =
        new NodeRecord("cluster-other", 4, Map.of("n1", "a", "n2", "b", "n3", "c"), "");
    Greeting stranger = new Greeting("n3", "c", world.ids, 4, Optional.of(foreign), true, true, "");
    world.deliver(new World.Packet("n1", stranger));
    assertThat(world.node("n1").refused).isNull();
  }

  @Test
  void preparedNode_isRefused_whenItHearsOfAnotherRecord() {
    world.ids.forEach(world::up);
    world.hello("n2");
    world.hello("n3");
    while (world.node("n1").writing == null) {
      world.deliver(0);
    }
    world.written("n1");
    NodeRecord foreign =
        new NodeRecord("cluster-other", 4, Map.of("n1", "a", "n2", "b", "n3", "c"), "");
    Greeting stranger =
        new Greeting("n3", "c", world.ids, 4, Optional.of(foreign), false, false, "");
    world.deliver(new World.Packet("n1", stranger));
    assertThat(world.node("n1").refused).contains("cluster-other");
  }

  @Test
  void node_activatesNothing_whenItHearsOfAnotherRecordWhileWriting() {
    world.ids.forEach(world::up);
    world.hello("n2");
    world.hello("n3");
    while (world.node("n1").writing == null) {
      world.deliver(0);
    }
    NodeRecord foreign =
        new NodeRecord("cluster-other", 4, Map.of("n1", "a", "n2", "b", "n3", "c"), "");
    Greeting stranger = new Greeting("n3", "c", world.ids, 4, Optional.of(foreign), true, true, "");
    world.deliver(new World.Packet("n1", stranger));
    world.written("n1");
    assertThat(world.node("n1").writing).isNull();
  }

  @Test
  void stranger_isIgnored() {
    bootstrap();
    Greeting stranger =
        new Greeting("n9", "x", List.of("n9"), 4, Optional.empty(), false, false, "");
    world.deliver(new World.Packet("n1", stranger));
    assertThat(world.node("n1").warnings).anyMatch(text -> text.contains("n9"));
    assertThat(world.node("n1").refused).isNull();
  }

  @Test
  void recordOfALaterFormat_isRefusedNamingBothVersions() {
    NodeRecord record = new NodeRecord("c", 4, Map.of("n1", world.disk("n1").store), "");
    world.disk("n1").events.add(new RecordEvent.Prepared(7, "n1", record));
    assertThat(world.up("n1").refused).contains("version 7", "versions 1 to 6");
  }

  private void restored(String... origins) {
    for (int i = 0; i < origins.length; i++) {
      world.disk(world.ids.get(i)).origin = origins[i];
    }
  }

  @Test
  void backupAtAllNodes_isTakenOverOnce_beforeAnyStarts() {
    restored("b", "b", "b");
    bootstrap();
    assertThat(world.active.values()).allMatch(record -> record.origin().equals("b"));
    for (String id : world.ids) {
      assertThat(world.disk(id).events).hasSize(3);
      assertThat(world.disk(id).events.get(0).version()).isEqualTo(RecordEvent.WITH_ORIGIN);
      world.crash(id, false);
      assertThat(world.up(id).started).isNotNull(); // without a backup: it was removed
    }
  }

  @Test
  void backupAtSomeNodes_isRefusedByAll() {
    restored("b", "b", "");
    world.ids.forEach(world::up);
    world.settle();
    assertThat(world.active).isEmpty();
    assertThat(world.node("n3").refused)
        .contains(
            "node n1 has the restored backup b", "node n3 has no restored backup", "/data/n3");
    assertThat(world.node("n1").refused).contains("n3 has no restored backup", "/data/n1");
  }

  @Test
  void differentBackups_areRefused() {
    restored("b", "c", "b");
    world.ids.forEach(world::up);
    world.settle();
    assertThat(world.active).isEmpty();
    assertThat(world.node("n2").refused).contains("backup b", "backup c");
  }

  @Test
  void nodeWithoutItsBackup_doesNotStart_untilTheBackupIsBack() {
    restored("b", "b", "b");
    world.ids.forEach(world::up);
    while (world.node("n2").takingOver == null) {
      world.ids.stream().filter(id -> world.node(id).takingOver == null).forEach(world::written);
      world.ids.forEach(world::hello);
      while (!world.network.isEmpty()) {
        world.deliver(0);
      }
    }
    world.crash("n2", false);
    world.disk("n2").origin = "";
    assertThat(world.up("n2").refused).contains("begins with backup b", "/data/n2");
    world.crash("n2", false);
    world.disk("n2").origin = "b";
    world.up("n2");
    world.settle();
    assertThat(world.node("n2").started).isNotNull();
  }

  @Test
  void nodeThatIsRemovedWhileItTakesItsBackupOver_doesNotStart() {
    restored("b", "b", "b");
    world.ids.forEach(world::up);
    while (world.node("n2").takingOver == null) {
      world.ids.stream().filter(id -> world.node(id).takingOver == null).forEach(world::written);
      world.ids.forEach(world::hello);
      while (!world.network.isEmpty()) {
        world.deliver(0);
      }
    }
    World.Node removed = world.node("n2");

    world.execute(removed, removed.protocol.left());
    world.written("n2");

    assertThat(removed.refused).contains("n2 has left cluster");
    assertThat(removed.started).isNull();
  }

  @Test
  void unreadableBackup_isIgnored_onceItWasTakenOver() {
    restored("b", "b", "b");
    bootstrap();
    world.crash("n2", false);
    world.disk("n2").originProblem = "damaged";
    assertThat(world.up("n2").started).isNotNull();

    World.Disk recordOnly = world.disk("n3");
    world.crash("n3", false);
    recordOnly.events.remove(2);
    recordOnly.originProblem = "damaged";
    assertThat(world.up("n3").refused).isEqualTo("damaged");
  }

  @Test
  void node_stopsAndTheOthersContinue_whenItCannotTakeItsBackupOver() {
    restored("b", "b", "b");
    world.ids.forEach(world::up);
    while (world.node("n2").takingOver == null) {
      world.ids.stream().filter(id -> world.node(id).takingOver == null).forEach(world::written);
      world.ids.forEach(world::hello);
      while (!world.network.isEmpty()) {
        world.deliver(0);
      }
    }
    world.node("n2").takingOver = null;
    assertThat(world.node("n2").protocol.notTakenOver("damaged"))
        .containsExactly(new BootstrapOutput.Refuse("damaged"));
    world.node("n2").refused = "damaged";
    world.settle();
    assertThat(world.node("n1").started).isNotNull();
    assertThat(world.node("n3").started).isNotNull();
    assertThat(world.node("n2").started).isNull();
  }

  @Test
  void backupAtOneNodeOfARunningCluster_isRefused_withTheStepsOfARestore() {
    bootstrap();
    world.crash("n1", false);
    world.wipe("n1");
    restored("b");
    world.up("n1");
    world.settle();
    assertThat(world.node("n1").refused)
        .contains("restored backup b in /data/n1", "still runs the old cluster", "stop all nodes")
        .contains("restore the backup for every initial node")
        .doesNotContain("Its data was lost");
  }

  @Test
  void backupBesideTheDataOfACluster_isRefused() {
    bootstrap();
    world.crash("n1", false);
    world.disk("n1").origin = "b";
    assertThat(world.up("n1").refused).contains("/data/n1", "backup b", "empty directories");
  }

  @Test
  void clusterWithoutABackup_refusesANodeWithOne() {
    world.up("n1");
    world.up("n2");
    world.up("n3");
    world.settle();
    NodeRecord record = world.active.values().iterator().next();
    World.Disk fresh = new World.Disk(String.valueOf(record.stores().get("n3")));
    fresh.origin = "b";
    world.crash("n3", false);
    world.disks.put("n3", fresh);
    World.Node third = world.up("n3");
    Greeting prepared =
        new Greeting("n1", "s", world.ids, 4, Optional.of(record), false, false, "");
    world.deliver(new World.Packet("n3", prepared));
    assertThat(third.refused).contains("begins with nothing", "backup b", "/data/n3");
  }
}
