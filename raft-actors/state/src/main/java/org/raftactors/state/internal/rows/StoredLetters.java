package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Reader;

/**
 * Reads the scheduled commands of a partition, and then its waiting letters. A due command becomes
 * a letter, so in this order a reader cannot miss it. A place is the address of a row, with the
 * bare section as its space. Belongs to the {@link RowsPost}.
 */
final class StoredLetters implements StoredCommands {

  private static final List<Section> SECTIONS = List.of(Section.SCHEDULED, Section.WAITING);
  private static final StepBound PAGE = new StepBound("stored commands in a page", 32, 2);

  private final RowsPost.Reads reads;
  private boolean hasNews;

  StoredLetters(RowsPost.Reads reads) {
    this.reads = reads;
  }

  void noteAddition() {
    hasNews = true;
  }

  @Override
  public boolean takeNews() {
    boolean had = hasNews;
    hasNews = false;
    return had;
  }

  @Override
  public List<Item> after(byte[] place) {
    return reads.read(call -> call.access.get(() -> pageAfter(call, place)));
  }

  @Override
  public Optional<Item> at(byte[] place) {
    return reads.read(
        call -> {
          byte[] address = addressOf(call, place);
          return call.access
              .get(() -> Optional.ofNullable(call.reader.get(address)))
              .map(value -> itemOf(address, value));
        });
  }

  private static List<Item> pageAfter(Call call, byte[] place) {
    int first = place.length == 0 ? 0 : SECTIONS.indexOf(sectionOf(place));
    for (int i = first; i < SECTIONS.size(); i++) {
      boolean continues = i == first && place.length > 0;
      for (Extent rows : call.spaces.within(continues ? Layout.positionOf(place) : 0, -1)) {
        Extent extent = SECTIONS.get(i).of(rows);
        byte[] from = continues ? Layout.after(addressOf(call, place)) : extent.start();
        continues = false;
        List<Item> page = page(call, from, extent.end());
        if (!page.isEmpty()) {
          return page;
        }
      }
    }
    return List.of();
  }

  private static List<Item> page(Call call, byte[] from, byte[] end) {
    List<Item> page = new ArrayList<>();
    long bytes = 0;
    try (Reader.Cursor rows = call.reader.cursor(from, end, false)) {
      while (page.size() < PAGE.get() && bytes < Letter.MAX_WEIGHT && rows.next()) {
        byte[] value = rows.value();
        bytes += rows.key().length + value.length;
        page.add(itemOf(rows.key(), value));
      }
    }
    return page;
  }

  private static Section sectionOf(byte[] address) {
    return Section.numbered(Section.numberOf(Layout.spaceOf(address))).orElseThrow();
  }

  private static byte[] addressOf(Call call, byte[] place) {
    return inSpace(place, call.spaces.spaceOf(Layout.positionOf(place)));
  }

  private static byte[] inSpace(byte[] address, long space) {
    byte[] start = Layout.start(sectionOf(address).of(space), Layout.positionOf(address));
    return Layout.join(start, Arrays.copyOfRange(address, Layout.PORTABLE, address.length));
  }

  private static Item itemOf(byte[] address, byte[] value) {
    byte[] place = inSpace(address, 0);
    return sectionOf(address) == Section.SCHEDULED
        ? Item.scheduled(
            place,
            Layout.keyOf(address),
            ScheduledRows.nameOf(address),
            ScheduledRows.timeOf(address),
            value)
        : Item.message(place, LetterRows.decode(Section.WAITING, address, value));
  }
}
