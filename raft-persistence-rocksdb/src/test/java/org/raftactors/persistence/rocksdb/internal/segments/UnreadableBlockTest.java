package org.raftactors.persistence.rocksdb.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.internal.files.GradualDeletion;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings.Form;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;

/** Btrfs, ZFS and worn disks report a damaged block as an error, and return no wrong bytes. */
class UnreadableBlockTest {

  private static final String FIRST = SegmentDirectory.name(1);

  private final SplittableRandom random = new SplittableRandom(1);
  private final ModelledStore store = new ModelledStore(true);
  private int reads;
  private int errors;

  /** Leaves a sparse first segment with events of several journals. */
  @BeforeEach
  void fillASegment() throws Exception {
    store.open(Form.AUTO);
    for (int i = 0; i < 4; i++) {
      store.write(random);
    }
    store.segments().keeper().settle();
  }

  /** Makes each read of the first segment fail after some good reads. */
  private void failReadsAfter(int good) {
    store.files.beforeRead =
        name -> {
          if (name.equals(FIRST) && ++reads > good) {
            errors++;
            throw new UncheckedIOException(new IOException("Input/output error"));
          }
        };
  }

  private void letQuietMinutesPass(int minutes) throws Exception {
    for (int i = 0; i < minutes; i++) {
      store.keep(60);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void store_goesOnAndLosesNothing_whenAMoveMeetsAReadError(int goodReads) throws Exception {
    failReadsAfter(goodReads);
    letQuietMinutesPass(3);
    int ofOneMove = errors;
    assertThat(ofOneMove).as("with and without reading ahead").isBetween(1, 2);
    Sealed inMemory = store.segments().index().sealed().iterator().next();
    assertThat(store.rows.get(Family.META, StoreKeys.segment(1)))
        .isEqualTo(inMemory.encode().value());

    for (int i = 0; i < 50; i++) {
      store.write(random);
      store.keep(1);
    }
    assertThat(store.directory.generations()).as("others are freed").doesNotContain(2L);
    assertThat(errors).isEqualTo(ofOneMove);

    store.files.beforeRead = name -> {};
    store.check();
    assertThat(store.killed().open(Form.AUTO)).isEqualTo(store.acknowledged);
  }

  @Test
  void segment_isDeletedInsteadOfReused_afterItsErrorHasPassed() throws Exception {
    failReadsAfter(0);
    letQuietMinutesPass(3);
    store.files.beforeRead = name -> {};
    assertThat(store.files.names()).contains(FIRST);
    List<String> operations = new ArrayList<>();
    store.files.observer = operations::add;

    store.keep(TimeUnit.NANOSECONDS.toSeconds(SegmentKeeper.RETRY_AFTER));

    assertThat(store.files.names()).doesNotContain(FIRST);
    assertThat(operations).noneMatch(each -> each.contains(GradualDeletion.SUFFIX));
    store.check();
  }

  @Test
  void start_failsAndNamesTheBlock_whenItMayHoldAFrame() throws Exception {
    SegmentLog log = store.segments().log();
    String active = SegmentDirectory.name(log.generation());
    int opened = 0;
    while (log.usedBytes() < 4 * Stamp.BLOCK) {
      store.write(random);
      for (long block = 0; block < ModelledStore.BLOCKS; block++) {
        long bad = block;
        ModelledStore worn = store.killed();
        worn.files.isUnreadable = (name, at) -> name.equals(active) && at == bad;
        if (bad * Stamp.BLOCK <= log.usedBytes()) {
          assertThatThrownBy(() -> worn.open(Form.AUTO))
              .hasMessageContaining(active + " cannot be read at byte " + bad * Stamp.BLOCK);
          worn.files.isUnreadable = (name, at) -> false;
        } else {
          opened++;
        }
        assertThat(worn.open(Form.AUTO)).isEqualTo(store.acknowledged);
        assertThat(worn.files.names()).doesNotContain(active);
      }
    }
    assertThat(opened).isPositive();
  }

  @Test
  void unwrittenSegment_isNotUsed_whenItHasAnUnreadableBlock() throws Exception {
    String blank = SegmentDirectory.name(store.segments().log().generation());
    ModelledStore worn = store.killed();
    worn.files.isUnreadable = (name, at) -> name.equals(blank) && at == 3;

    assertThat(worn.open(Form.AUTO)).isEqualTo(store.acknowledged);
    assertThat(worn.files.names()).doesNotContain(blank);
  }

  @Test
  void start_fails_whenManyUnusedBlocksAreUnreadable() throws Exception {
    ModelledStore large = new ModelledStore(true);
    large.blocks = 64;
    large.open(Form.AUTO);
    ModelledStore worn = large.killed();
    worn.files.isUnreadable = (name, at) -> at > 0;

    assertThatThrownBy(() -> worn.open(Form.AUTO)).hasMessageContaining("cannot be read at byte");
  }

  @Test
  void reader_neverGivesAnotherBlock_afterAReadError() {
    store.files.isUnreadable = (name, at) -> at == 1;
    try (SegmentReader in = new SegmentReader(store.directory, 1)) {
      assertThat(in.isIntact(0)).isTrue();
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> in.block(1, 1)).isInstanceOf(UncheckedIOException.class);
      }
      assertThat(in.isIntact(2)).isTrue();
    }
  }

  @Test
  void purge_failsAndNamesTheFile() throws Exception {
    failReadsAfter(1);
    letQuietMinutesPass(3);

    assertThatThrownBy(() -> store.segments().keeper().moveAll())
        .hasMessageContaining(FIRST + " cannot be read");
    assertThat(store.killed().open(Form.AUTO)).isEqualTo(store.acknowledged);
  }
}
