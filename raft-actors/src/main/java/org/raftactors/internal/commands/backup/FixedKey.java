package org.raftactors.internal.commands.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.backup.BackupStore;

/**
 * A line of text under a name that a reader knows without a listing. Only a {@link VersionedStore}
 * overwrites, so elsewhere the object is deleted and stored again. A crash leaves it missing, or
 * without its line's end.
 */
public record FixedKey(BackupStore store, String name) {

  private static final int MOST_BYTES = 1024;

  /** Replaces the text. */
  public void write(String text) throws IOException {
    byte[] bytes = (text + "\n").getBytes(UTF_8);
    if (!(store instanceof VersionedStore)) {
      store.delete(name);
    }
    store.put(name, new ByteArrayInputStream(bytes), bytes.length);
  }

  /** Returns the text, unless the object is missing or torn. */
  public Optional<String> read() throws IOException {
    return beginning().filter(text -> text.endsWith("\n")).map(String::strip);
  }

  /** Returns the first bytes of any object, unless it is missing. */
  Optional<String> beginning() throws IOException {
    try (InputStream in = store.get(name)) {
      return Optional.of(new String(in.readNBytes(MOST_BYTES), UTF_8));
    } catch (NoSuchFileException | FileNotFoundException e) {
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      if (isListed(store, name)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** The store of an application may report a missing object by any exception. */
  public static boolean isListed(BackupStore store, String name) throws IOException {
    AtomicBoolean isListed = new AtomicBoolean();
    store.forEachName(each -> isListed.compareAndSet(false, each.equals(name)));
    return isListed.get();
  }
}
