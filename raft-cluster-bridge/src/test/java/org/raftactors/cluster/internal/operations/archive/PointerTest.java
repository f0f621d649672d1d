package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.operations.archive.History.P1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pointer must not stand in the way of the points that the store has. */
class PointerTest {

  private final History history = new History();
  private final List<String> told = new ArrayList<>();

  @BeforeEach
  void storeThreePoints() throws IOException {
    history.stretch(3, P1);
    for (SegmentName each : history.written) {
      new Pointer(each, each.millis()).write(history.archive);
    }
  }

  private LogArchive open() throws IOException {
    return Objects.requireNonNull(LogArchive.in(history.store, any -> true, told::add).get("c"));
  }

  @Test
  void lostSegment_isSkipped_whenTheStoreHasItsOwnExceptionForThat() throws IOException {
    String lost = "c." + history.written.get(2);
    history.store.objects.remove(lost);
    history.store.refuses = ("get " + lost)::equals;

    assertThat(open().damage()).singleElement().asString().contains(lost);
    assertThat(open().points()).hasSize(2);
  }

  @Test
  void unreadablePointers_areNamedAndSkipped() throws IOException {
    history.store.refuses = call -> call.contains("newest");

    assertThat(open().points()).hasSize(3);
    assertThat(told).anyMatch(text -> text.matches("warning: .*c\\.newest\\.0.*"));
  }
}
