package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.raftactors.state.internal.rows.Overlay.Change;
import org.raftactors.state.internal.storage.Reader;

class OverlayReaderTest {

  private static final int ROWS = 250;

  private static byte[] address(int row) {
    return new byte[] {2, (byte) row};
  }

  @Test
  void scansThatDeleteAndWrite_findTheRowsOfASortedSet() {
    for (int seed = 0; seed < 50; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      TestNode node = new TestNode();
      NavigableSet<Integer> model = new TreeSet<>(random.ints(ROWS, 0, ROWS).boxed().toList());
      node.catalog.write(write -> model.forEach(row -> write.put(address(row), new byte[0])));
      Overlay overlay = new Overlay();
      for (int entry = 0; entry < 100; entry++) {
        NavigableSet<Integer> before = new TreeSet<>(model);
        overlay.begin(true);
        scan(node, overlay, model, random);
        scan(node, overlay, model, random);
        if (random.nextInt(10) == 0) {
          overlay.undoEntry();
          model.clear();
          model.addAll(before);
        }
      }
    }
  }

  @Test
  void get_findsEveryChange_afterAnUndoneEntry() {
    Overlay overlay = new Overlay();
    Reader reader = new OverlayReader(new TestNode().database, overlay);
    int count = 512;
    byte[] first = Layout.prefix(1, 0);
    overlay.begin(true);
    overlay.put(first, first);

    // This entry hides the first row, adds many rows, and is then undone.
    overlay.begin(true);
    overlay.deleteRange(first, Layout.after(first));
    for (int position = 1; position < count; position++) {
      overlay.begin(false);
      overlay.put(Layout.prefix(1, count + position), first);
    }
    overlay.undoEntry();

    for (int position = 1; position < count; position++) {
      overlay.begin(true);
      overlay.put(Layout.prefix(1, position), Layout.prefix(1, position));
    }
    for (int position = 0; position < count; position++) {
      assertThat(reader.get(Layout.prefix(1, position))).isEqualTo(Layout.prefix(1, position));
      assertThat(reader.get(Layout.prefix(1, count + position))).isNull();
    }
  }

  @Test
  void changes_areVisitedOnceAndInOrder_whetherTheyWereScannedOrNot() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ChangedRows rows = new ChangedRows();
      NavigableMap<Integer, Change> model = new TreeMap<>();
      for (int step = 0; step < 300; step++) {
        int row = random.nextInt(ROWS);
        Change change = random.nextInt(3) == 0 ? null : new Change(null, step, 0, false);
        Change earlier = change == null ? model.remove(row) : model.put(row, change);
        assertThat(rows.set(inASection(row), change)).isSameAs(earlier);
        if (random.nextInt(30) == 0) {
          int end = Math.min(ROWS, row + random.nextInt(40));
          assertThat(rows.within(inASection(row), inASection(end)))
              .map(address -> (int) (Layout.positionOf(address) >>> 56))
              .containsExactlyElementsOf(model.subMap(row, end).keySet());
        }
      }
      List<Change> visited = new ArrayList<>();
      rows.forEach((_, change) -> visited.add(change));
      assertThat(visited).containsExactlyElementsOf(model.values());
    }
  }

  private static byte[] inASection(int row) {
    return Layout.prefix(Section.numbered(row / 20).orElseThrow().of(1), (long) row << 56);
  }

  private static void scan(
      TestNode node, Overlay overlay, NavigableSet<Integer> model, SplittableRandom random) {
    int start = random.nextInt(ROWS / 2);
    int end = random.nextInt(start, ROWS) + 1;
    boolean descending = random.nextBoolean();
    NavigableSet<Integer> range = model.subSet(start, true, end, false);
    NavigableSet<Integer> expected = descending ? range.descendingSet() : range;
    try (Reader.Cursor rows =
        new OverlayReader(node.database, overlay)
            .cursor(address(start), address(end), descending)) {
      for (Integer row = expected.higher(descending ? ROWS : -1);
          row != null;
          row = expected.higher(row)) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.key()).isEqualTo(address(row));
        if (random.nextInt(4) > 0) {
          overlay.delete(address(row));
          model.remove(row);
        }
        if (random.nextInt(3) > 0) {
          int added = random.nextInt(ROWS);
          overlay.put(address(added), new byte[0]);
          model.add(added);
        }
      }
      assertThat(rows.next()).isFalse();
    }
  }
}
