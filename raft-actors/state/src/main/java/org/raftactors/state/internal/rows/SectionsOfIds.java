package org.raftactors.state.internal.rows;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.IdRows;

/**
 * The rows of request ids. An entry lacks the text of its key, so their addresses have the key's
 * position and an empty key.
 */
record SectionsOfIds(Call call, Overlay writes) implements IdRows {

  @Override
  public byte @Nullable [] get(int section, long position, byte[] name) {
    byte[] address = address(section, position, name);
    return call.access.<byte @Nullable []>get(() -> call.reader.get(address));
  }

  @Override
  public void put(int section, long position, byte[] name, byte[] value) {
    writes.put(address(section, position, name), value);
  }

  /** A section is used again, so compactions free its space. The reclaimer would delete new ids. */
  @Override
  public void drop(int sections) {
    for (int each = 0; each < Section.OF_IDS.size(); each++) {
      if ((sections & (1 << each)) != 0) {
        writes.deleteSection(Section.OF_IDS.get(each), call.spaces);
      }
    }
  }

  private byte[] address(int section, long position, byte[] name) {
    long space = Section.OF_IDS.get(section).of(call.spaces.spaceOf(position));
    return Layout.join(Layout.prefix(space, position), name);
  }
}
