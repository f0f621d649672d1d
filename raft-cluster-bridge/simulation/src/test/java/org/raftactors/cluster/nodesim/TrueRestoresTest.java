package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.internal.simulation.SimulatedStore;

/** A restore gives what was asked for, or says what it lacks. */
@Tag("long")
class TrueRestoresTest {

  private static final Defect CHANGE = new Defect(Symptom.DIFFERS, any -> false, false);

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private final List<String> told = new ArrayList<>();

  private ArchivedCluster start(boolean onDisk) {
    var archived =
        new ArchivedCluster(
            scratch,
            onDisk ? Map.of(StateDisk.SETTING, true, Application.SETTING, true) : Map.of());
    archived.cluster.start();
    archived.write("a");
    archived.awaitPoint();
    return archived;
  }

  private static RaftApplication<?, ?, ?> build(boolean changed) {
    var ledger = new DiskLedger(new PartitionId(1), ArchivedCluster.UNOBSERVED, changed);
    return RaftApplication.of(Ledger.CODECS, new SimulatedStore<>(ledger, 0).start(() -> 0));
  }

  private Verification restore(
      ArchivedCluster archived,
      RaftApplication<?, ?, ?> build,
      Optional<Instant> at,
      boolean accepts)
      throws IOException {
    told.clear();
    var verification = new Verification(accepts);
    var means = new LogArchive.Means(any -> Optional.of(build), scratch);
    var archives = LogArchive.in(archived.store, any -> true, told::add);
    archives
        .values()
        .iterator()
        .next()
        .restore(at, false, means, scratch.resolve("backup"), verification);
    Files.delete(scratch.resolve("backup"));
    return verification;
  }

  @Test
  void pointAfterAChangedApply_isRefusedByBothBuilds() throws IOException {
    try (var archived = start(true)) {
      Instant before = archived.archive().periods().get(0).last();
      archived.cluster.site.machines().forEach(each -> each.application().spoil(CHANGE));
      archived.write("b");
      archived.awaitPoint();

      assertThatThrownBy(() -> restore(archived, build(true), Optional.empty(), false))
          .hasMessageContainingAll("other values", "--new-bases");
      assertThatThrownBy(() -> restore(archived, build(false), Optional.empty(), false))
          .hasMessageContaining("--at " + before);
      try (Stream<Path> left = Files.walk(scratch)) {
        assertThat(left.filter(Files::isRegularFile)).isEmpty();
      }
      assertThat(restore(archived, build(false), Optional.of(before), false).verified())
          .isEqualTo(4);
      assertThat(told).noneMatch(text -> text.startsWith("warning"));
      assertThat(restore(archived, build(false), Optional.empty(), true).differing()).hasSize(4);
      assertThat(told).anyMatch(text -> text.contains("never had"));
    }
  }

  @ParameterizedTest
  @EnumSource(Symptom.class)
  void everyPoint_isVerified_whenTheArchiversOwnStateMachinesAreBad(Symptom symptom)
      throws IOException {
    try (var archived = start(true)) {
      archived
          .archiver()
          .application()
          .spoil(symptom == Symptom.DIFFERS ? CHANGE : new Defect(symptom, "apply"::equals, false));
      archived.write("b");
      archived.awaitPoint();

      for (Instant point : archived.archive().points()) {
        assertThat(restore(archived, build(false), Optional.of(point), false).verified())
            .isPositive();
        assertThat(told).noneMatch(text -> text.startsWith("warning"));
      }
    }
  }

  @Test
  void restore_namesWhatItSkipsAndCannotCompare() throws IOException {
    try (var archived = start(false)) {
      archived.cluster.pass(8);
      Instant last = archived.archive().periods().get(0).last();
      List<String> segments = archived.store.named(".segment.");
      List<String> emptied = segments.subList(segments.size() - 3, segments.size());
      emptied.forEach(name -> archived.store.objects.put(name, new byte[0]));
      String torn = "segment.000099.0000000099.1.00000001.00000000.cp";
      archived.store.objects.put(archived.cluster.any().clusterId() + "." + torn, new byte[0]);

      assertThat(restore(archived, ArchivedCluster.LEDGER, Optional.of(last), false).verified())
          .isZero();

      assertThat(String.join("\n", told))
          .contains(emptied.stream().map(name -> name.substring(name.indexOf("segment."))).toList())
          .contains(torn, " s before " + last, "ApplyContext.wrote");
      assertThat(archived.archive().damage()).hasSize(3).noneMatch(text -> text.contains(torn));
      emptied.forEach(archived.store.objects::remove);
      assertThat(archived.archive().damage()).singleElement().asString().contains("is not in");
    }
  }

  @Test
  void shortListing_misleadsNeitherARestoreNorANewArchiver() throws IOException {
    try (var archived = start(false)) {
      archived.cluster.site.machines().forEach(Machine::kill);
      List<String> segments = archived.store.named(".segment.");
      for (String end : List.of("", segments.get(segments.size() - 1))) {
        archived.store.unlisted = name -> name.compareTo(end) >= 0;
        assertThatThrownBy(() -> archived.assertLatest("a ")).hasMessageContaining("incomplete");
      }

      archived.cluster.start().pass(10);
      assertThat(archived.store.named(".segment.")).isEqualTo(segments);

      archived.store.unlisted = any -> false;
      archived.awaitPoint();
      archived.assertLatest("a ");
    }
  }
}
