package org.raftactors.persistence.rocksdb.internal;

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
import org.raftactors.persistence.rocksdb.internal.IndexRows.Sealed;
import org.raftactors.persistence.rocksdb.internal.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.StoreSettings.Form;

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
    assertThat(errors).isEqualTo(1);
    Sealed inMemory = store.segments().index().sealed().iterator().next();
    assertThat(store.rows.get(Family.META, StoreKeys.segment(1)))
        .isEqualTo(inMemory.encode().value());

    for (int i = 0; i < 50; i++) {
      store.write(random);
      store.keep(1);
    }
    assertThat(store.directory.generations()).as("others are freed").doesNotContain(2L);
    assertThat(errors).isEqualTo(1);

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
  void purge_failsAndNamesTheFile() throws Exception {
    failReadsAfter(1);
    letQuietMinutesPass(3);

    assertThatThrownBy(() -> store.segments().keeper().moveAll())
        .hasMessageContaining(FIRST + " cannot be read");
    assertThat(store.killed().open(Form.AUTO)).isEqualTo(store.acknowledged);
  }
}
