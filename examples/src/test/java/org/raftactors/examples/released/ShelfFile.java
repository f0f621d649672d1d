package org.raftactors.examples.released;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.stream.Collectors;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.examples.released.Depots.Parcel;
import org.raftactors.examples.released.Depots.Shelf;

/**
 * A read model with the names of the parcels in each depot. One file holds it together with the
 * offset of one runner, and with a count of how often it was cleared.
 */
record ShelfFile(Path file)
    implements OffsetStore<Properties>, RaftProjection.RowHandler<Properties> {

  private static final String OFFSET = "_offset";
  private static final String CLEARED = "_cleared";

  String parcelsOf(String depot) throws IOException {
    return read().getProperty(depot, "closed");
  }

  int timesCleared() throws IOException {
    return timesCleared(read());
  }

  private static int timesCleared(Properties table) {
    return Integer.parseInt(table.getProperty(CLEARED, "0"));
  }

  @Override
  public String load(String projection) throws IOException {
    return read().getProperty(OFFSET, "");
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<Properties> work)
      throws Exception {
    if (!load(projection).equals(expected)) {
      return false;
    }
    Properties table = read();
    work.run(table);
    table.setProperty(OFFSET, next);
    Path draft = Path.of(file + ".new");
    try (Writer out = Files.newBufferedWriter(draft)) {
      table.store(out, null);
    }
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    return true;
  }

  @Override
  public void put(Properties table, KeyedRow row) {
    var names = row.value(Shelf.class).parcels().stream().map(Parcel::name);
    table.setProperty(row.key(), names.collect(Collectors.joining(" ")));
  }

  @Override
  public void delete(Properties table, String key, byte[] name) {
    table.remove(key);
  }

  @Override
  public void deleteRange(Properties table, String key, byte[] from, byte[] to) {
    throw new IllegalStateException("no depot deletes a range");
  }

  @Override
  public void clear(Properties table) {
    int times = timesCleared(table) + 1;
    table.clear();
    table.setProperty(CLEARED, Integer.toString(times));
  }

  private Properties read() throws IOException {
    Properties table = new Properties();
    if (Files.exists(file)) {
      try (Reader in = Files.newBufferedReader(file)) {
        table.load(in);
      }
    }
    return table;
  }
}
