package org.raftactors.cluster.nodesim.files;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The changes of a volume's directories that are not durable yet, in their order. */
final class NameJournal {
  /** The new meaning of a name in a directory. Without an inode, the name is removed. */
  record Entry(Inode directory, String name, @Nullable Inode inode) {
    /** Returns the inode that had the name before. */
    @Nullable Inode applyTo(Map<String, Inode> entries) {
      return inode == null ? entries.remove(name) : entries.put(name, inode);
    }

    private String key() {
      return directory.number + "/" + name;
    }
  }

  /** Each element is atomic; a move has two entries. */
  private final List<List<Entry>> changes = new ArrayList<>();

  void add(List<Entry> change) {
    changes.add(change);
  }

  void clear() {
    changes.clear();
  }

  /**
   * Makes the changes of one directory durable. A move from or to another directory takes the
   * earlier changes of its name in that directory along.
   */
  void sync(Inode directory) {
    Set<String> needed = new HashSet<>();
    List<List<Entry>> durable = new ArrayList<>();
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (changes.get(i).stream()
          .anyMatch(each -> each.directory() == directory || needed.contains(each.key()))) {
        changes.get(i).forEach(each -> needed.add(each.key()));
        durable.add(changes.remove(i));
      }
    }
    Collections.reverse(durable);
    durable.forEach(NameJournal::makeDurable);
  }

  /** Makes none, all or a prefix of the changes durable, and forgets the others. */
  void powerCut(RandomGenerator random) {
    if (changes.isEmpty()) {
      return;
    }
    int kept =
        switch (random.nextInt(3)) {
          case 0 -> 0;
          case 1 -> random.nextInt(changes.size());
          default -> changes.size();
        };
    changes.subList(0, kept).forEach(NameJournal::makeDurable);
    clear();
  }

  private static void makeDurable(List<Entry> change) {
    change.forEach(entry -> entry.applyTo(entry.directory().durableEntries));
  }
}
