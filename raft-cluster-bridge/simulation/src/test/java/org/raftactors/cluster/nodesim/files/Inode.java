package org.raftactors.cluster.nodesim.files;

import java.nio.channels.FileLock;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** A file or a directory, apart from its names. */
final class Inode {
  final long number;
  final boolean directory;
  final Content content = new Content();

  /** The entries that processes see in a directory. */
  final SortedMap<String, Inode> entries = new TreeMap<>();

  /** The entries that certainly survive a power cut. */
  final SortedMap<String, Inode> durableEntries = new TreeMap<>();

  final List<FileLock> locks = new ArrayList<>();

  /** The number of names and open channels. */
  int references;

  long modifiedMillis;
  String permissions;

  Inode(long number, boolean directory, long modifiedMillis) {
    this.number = number;
    this.directory = directory;
    this.modifiedMillis = modifiedMillis;
    this.permissions = directory ? "rwxr-xr-x" : "rw-r--r--";
  }

  /** Returns a deep and durable copy, in which hard links remain hard links. */
  Inode copy(IdentityHashMap<Inode, Inode> copies, LongSupplier numbers) {
    Inode known = copies.get(this);
    if (known != null) {
      return known;
    }
    Inode copy = new Inode(numbers.getAsLong(), directory, modifiedMillis);
    copies.put(this, copy);
    copy.permissions = permissions;
    copy.content.write(0, content.bytes());
    copy.content.sync();
    entries.forEach((name, child) -> copy.entries.put(name, child.copy(copies, numbers)));
    copy.durableEntries.putAll(copy.entries);
    return copy;
  }
}
