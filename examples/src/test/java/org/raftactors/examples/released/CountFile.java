package org.raftactors.examples.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.cluster.OffsetStore;

/** A file with the offset of one runner and a count, which are replaced together. */
record CountFile(Path file) implements OffsetStore<AtomicLong> {

  long count() throws IOException {
    return Long.parseLong(lines().get(1));
  }

  @Override
  public String load(String projection) throws IOException {
    return lines().get(0);
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<AtomicLong> work)
      throws Exception {
    if (!load(projection).equals(expected)) {
      return false;
    }
    AtomicLong count = new AtomicLong(count());
    work.run(count);
    Path draft = Files.write(Path.of(file + ".new"), List.of(next, count.toString()));
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    return true;
  }

  private List<String> lines() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of("", "0");
  }
}
