package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.persistence.rocksdb.internal.JournalOperations;
import scala.concurrent.Future;

/** The rise of a sample's cluster to level 8, and what a kill during that rise leaves. */
public final class Raise {

  /** The setting, below {@code raft-actors}, that a node needs for {@link #crashImages}. */
  static final String WATCHED = "node.journal.class = \"%s\"".formatted(Journal.class.getName());

  private static final int LEVEL = 8;
  private static final String MARK = "LEVEL-8";
  private static final AtomicReference<@Nullable CrashImages> WATCH = new AtomicReference<>();

  private Raise() {}

  static void assertHappens(SampleNode node) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(node.cluster().level()).isEqualTo(LEVEL));
  }

  /**
   * Starts a node on a sample, and returns the copies of the sample that a kill would leave at each
   * step of the rise. These steps are the opening of the store, the file that marks the check, each
   * write to the node's record, its notes and the system partition's log, and the end.
   *
   * @param start starts the node with {@link #WATCHED}
   */
  static List<Path> crashImages(Path sample, Path target, Callable<SampleNode> start)
      throws Exception {
    CrashImages images = new CrashImages(sample, target);
    WATCH.set(images);
    try (SampleNode node = start.call()) {
      assertHappens(node);
      images.take();
      WATCH.set(null); // The orderly stop that follows is no kill.
    } finally {
      WATCH.set(null);
    }
    List<Path> all = new ArrayList<>(images.taken());
    assertThat(all).as("the images before and after the node's writes").hasSizeGreaterThan(1);
    all.addFirst(withoutMark(all.getFirst(), target.resolve("unmarked")));
    return all;
  }

  private static Path withoutMark(Path image, Path copy) throws IOException {
    try (var files = Files.walk(image)) {
      assertThat(files).as("the files at the first write").anyMatch(file -> file.endsWith(MARK));
    }
    FileTrees.copy(image, copy, file -> !file.endsWith(MARK));
    return copy;
  }

  /** The node's journal, which takes an image before each write that belongs to the rise. */
  public static final class Journal extends AsyncWriteJournal {
    private final JournalOperations store;

    /** Pekko calls this constructor with the plugin's settings. */
    public Journal(Config config) {
      this.store = new JournalOperations(context().system(), config.getString("store"));
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
        Iterable<AtomicWrite> writes) {
      String id = writes.iterator().next().persistenceId();
      CrashImages images = WATCH.get();
      if (images != null && (id.startsWith("raft-node") || id.contains("|0|"))) {
        images.take();
      }
      return store.write(writes);
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
      return store.deleteTo(id, to);
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
      return store.highestSequenceNr(id);
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
        String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
      return store.replay(id, from, to, max, replay);
    }
  }
}
