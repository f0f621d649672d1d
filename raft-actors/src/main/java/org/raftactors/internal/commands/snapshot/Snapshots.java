package org.raftactors.internal.commands.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.internal.commands.apply.DigestedView;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.ExactlyOnceView;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.raftactors.snapshot.SnapshotStore;
import org.raftactors.snapshot.SnapshotStoreFactory;

/**
 * The snapshots of one replica: writes, finds, checks, stages and deletes them. Every method
 * blocks; none is called on the thread of a partition. What is in the store is what counts, also
 * after a crash. In memory it keeps only which snapshots turned out to be damaged behind their
 * beginning, so that they count as damaged from then on.
 *
 * <p>A snapshot is durable and whole when {@link #write} or {@link Staging#complete} returns, and
 * absent before; a crash in between leaves one or the other, and perhaps a draft. Drafts of writing
 * are removed at the next start, those of receiving but the newest too; that one goes when the
 * replica has applied as much without it.
 */
public final class Snapshots implements Closeable {

  /**
   * All snapshots in the store.
   *
   * @param usable the newest first; only their beginnings and ends were checked
   * @param damaged one exception for each snapshot that can never be used
   */
  public record Listing(List<SnapshotInfo> usable, List<UnusableSnapshotException> damaged) {}

  private static final String WRITING = ".writing";
  private static final String RECEIVING = ".receiving";
  private static final Comparator<SnapshotInfo> NEWEST_FIRST =
      Comparator.comparingLong((SnapshotInfo info) -> info.position().index()).reversed();

  private final ReplicaSpec spec;
  private final SnapshotStore store;
  private final long keptResultsBytes;
  private final Map<String, UnusableSnapshotException> foundDamaged = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable SnapshotInfo> postponed = new AtomicReference<>();
  private volatile SnapshotEffort effort = new SnapshotEffort();
  private volatile ResultMemory resultMemory = ResultMemory.UNSHARED;

  /** For readers that answer no requests, and so need no kept results. */
  Snapshots(ReplicaSpec spec, SnapshotStore store) {
    this(spec, store, 0);
  }

  private Snapshots(ReplicaSpec spec, SnapshotStore store, long keptResultsBytes) {
    this.spec = spec;
    this.store = store;
    this.keptResultsBytes = keptResultsBytes;
  }

  /**
   * Opens the snapshots of a replica and removes what a crash left of writing.
   *
   * @param system the actor system
   * @param settings of the partition, which name the kind of store
   * @param spec the replica
   * @return its snapshots
   * @throws IOException if the store fails
   * @throws IllegalArgumentException naming a setting that is wrong
   */
  public static Snapshots open(ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec)
      throws IOException {
    SnapshotStoreFactory factory = StoreFactories.create(settings.snapshots().store());
    Snapshots snapshots =
        new Snapshots(spec, factory.open(system, settings, spec), settings.keptResultsBytes());
    snapshots.cleanUp();
    return snapshots;
  }

  /**
   * Opens the bytes of one snapshot of a replica that may be running, and changes nothing. Such a
   * snapshot never changes either, and can be read to its end also if the replica deletes it.
   *
   * @param system the actor system
   * @param settings of the partition, which name the kind of store
   * @param spec the replica
   * @param name of the snapshot
   * @return its bytes, as they stand in the store; closes the store, too
   * @throws java.nio.file.NoSuchFileException if there is none of that name
   * @throws IOException if the store fails
   */
  public static SnapshotStore.Content openOne(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, String name)
      throws IOException {
    SnapshotStore store =
        StoreFactories.create(settings.snapshots().store()).open(system, settings, spec);
    try {
      return new OnlyContent(store, store.open(name));
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Deletes all that is stored of a replica which has ended.
   *
   * @param system the actor system
   * @param settings of the partition, which name the kind of store
   * @param spec the replica
   * @throws IOException if the store fails
   */
  public static void deleteAll(ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec)
      throws IOException {
    try (SnapshotStore store =
        StoreFactories.create(settings.snapshots().store()).open(system, settings, spec)) {
      for (String name : ownNames(store)) {
        store.delete(name);
      }
      for (String draft : store.drafts()) {
        store.deleteDraft(draft);
      }
      if (store instanceof LocalSnapshotStore local) {
        local.deleteDirectories();
      }
    }
  }

  /**
   * Reads a snapshot of a replica that may be running to its end, and only then deletes all older
   * snapshots and drafts.
   *
   * @throws IOException if that snapshot is damaged or gone, or if the store fails
   */
  public static SnapshotInfo deleteOlder(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, String name)
      throws IOException {
    try (SnapshotStore store =
            StoreFactories.create(settings.snapshots().store()).open(system, settings, spec);
        SnapshotStore.Content content = store.open(name)) {
      Snapshots snapshots = new Snapshots(spec, store);
      SnapshotInfo info = snapshots.look(name, content);
      snapshots.verify(info);
      // The drafts go first, because one of them may be published meanwhile.
      for (String draft : store.drafts()) {
        if (draft.compareTo(name) < 0) {
          store.deleteDraft(draft);
        }
      }
      for (String older : ownNames(store)) {
        if (older.compareTo(name) < 0) {
          store.delete(older);
        }
      }
      if (store instanceof LocalSnapshotStore local) {
        local.confirmDeletions();
      }
      return info;
    }
  }

  /**
   * Durably stores that a replica is outvoted. May be retried.
   *
   * @throws IOException if the store fails
   */
  public static void storeVerdict(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, Outvoted verdict)
      throws IOException {
    try (SnapshotStore store =
        StoreFactories.create(settings.snapshots().store()).open(system, settings, spec)) {
      SnapshotStore.Draft draft = store.draft(verdict.name() + WRITING);
      try {
        draft.publish(verdict.name());
      } catch (Throwable e) {
        discard(draft, e);
        throw e;
      }
    }
  }

  /**
   * {@return the stored verdict, if the replica is outvoted}
   *
   * @throws IOException if the store fails
   */
  public Optional<Outvoted> verdict() throws IOException {
    return Outvoted.among(store.names());
  }

  /** Belongs to a store that is open for it alone. */
  private record OnlyContent(SnapshotStore store, SnapshotStore.Content content)
      implements SnapshotStore.Content {
    @Override
    public long size() throws IOException {
      return content.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      return content.read(position, into);
    }

    @Override
    public void close() throws IOException {
      try (store) {
        content.close();
      }
    }
  }

  /** Names the counts of all writing, checking and restoring from now on. */
  public void countIn(SnapshotEffort counts) {
    effort = counts;
  }

  /** Names the memory that bounds the results of each snapshot that is read from now on. */
  public void keepResultsIn(ResultMemory memory) {
    resultMemory = memory;
  }

  SnapshotEffort effort() {
    return effort;
  }

  /** Deletes the drafts that are of no use: all but the newest that was being received. */
  void cleanUp() throws IOException {
    List<String> drafts = new ArrayList<>(store.drafts());
    drafts.sort(Comparator.reverseOrder());
    boolean kept = false;
    for (String draft : drafts) {
      if (draft.endsWith(RECEIVING) && !kept) {
        kept = true;
      } else {
        store.deleteDraft(draft);
      }
    }
  }

  /** Leaves out what somebody else has put there, such as a renamed copy of a snapshot. */
  private static List<String> ownNames(SnapshotStore store) throws IOException {
    return store.names().stream()
        .filter(
            name ->
                name.matches("[0-9]{19}-[0-9]{19}") || Outvoted.among(List.of(name)).isPresent())
        .toList();
  }

  /** Sorts by position. */
  static String nameOf(LogPosition position) {
    return String.format(Locale.ROOT, "%019d-%019d", position.index(), position.term());
  }

  /**
   * Looks at all snapshots. A snapshot that may hold an {@link Outvoted} state counts as damaged.
   *
   * @return usable and damaged snapshots
   * @throws IOException if the store fails
   */
  public Listing list() throws IOException {
    List<SnapshotInfo> usable = new ArrayList<>();
    List<UnusableSnapshotException> damaged = new ArrayList<>();
    List<String> names = ownNames(store);
    Outvoted verdict = Outvoted.among(names).orElse(null);
    for (String name : names) {
      if (verdict != null
          && name.compareTo(nameOf(new LogPosition(verdict.equalAt() + 1, 0))) >= 0) {
        damaged.add(new UnusableSnapshotException(name, verdict.describe()));
        continue;
      }
      UnusableSnapshotException known = foundDamaged.get(name);
      if (known != null) {
        damaged.add(known);
        continue;
      }
      try (SnapshotStore.Content content = store.open(name)) {
        usable.add(look(name, content));
      } catch (UnusableSnapshotException e) {
        damaged.add(e);
      } catch (NoSuchFileException e) {
        // Deleted since the names were listed.
      }
    }
    usable.sort(NEWEST_FIRST);
    return new Listing(List.copyOf(usable), List.copyOf(damaged));
  }

  /** Reading a snapshot has shown that it cannot be used, until another of its name is written. */
  public void foundDamaged(SnapshotInfo info, UnusableSnapshotException damage) {
    foundDamaged.put(info.name(), damage);
  }

  private SnapshotInfo look(String name, SnapshotStore.Content content) throws IOException {
    FrameReader frames = new FrameReader(name, content);
    String hash = frames.hashInTrailer();
    return checked(
        new SnapshotInfo(
            name, frames.header(), content.size(), hash, frames.hasExactlyOnceState()));
  }

  /** Refuses what is whole, but somebody else's, or stands under another's name. */
  private SnapshotInfo checked(SnapshotInfo info) throws UnusableSnapshotException {
    checkOwner(info.name(), info.header());
    if (!info.name().equals(nameOf(info.position()))) {
      throw new UnusableSnapshotException(
          info.name(), "it is the one at " + info.position() + " under another name");
    }
    return info;
  }

  private void checkOwner(String name, SnapshotHeader header) throws UnusableSnapshotException {
    if (!header.clusterId().equals(spec.clusterId())
        || !header.partition().equals(spec.partition())) {
      throw new UnusableSnapshotException(
          name,
          "it is of cluster '"
              + header.clusterId()
              + "' and partition "
              + header.partition()
              + ", not of cluster '"
              + spec.clusterId()
              + "' and partition "
              + spec.partition());
    }
  }

  /**
   * Writes a snapshot, durably.
   *
   * @param header its label
   * @param view the state, perhaps with {@linkplain ExactlyOnceState#addTo the exactly-once state};
   *     closed in any case
   * @param cancelled asked again and again; once true, writing ends with an exception
   * @return the snapshot
   * @throws IOException if the store or the view fails; then there is nothing left of it
   */
  public SnapshotInfo write(SnapshotHeader header, SnapshotView view, BooleanSupplier cancelled)
      throws IOException {
    return write(header, view, cancelled, false);
  }

  /**
   * The same, and on demand checks the draft. That happens before the snapshot gets its name, from
   * when on a pruning or the next start could delete an older snapshot for it.
   */
  SnapshotInfo write(
      SnapshotHeader header, SnapshotView view, BooleanSupplier cancelled, boolean readsBack)
      throws IOException {
    try (view) {
      checkOwner("to be written", header);
      String name = nameOf(header.base().position());
      SnapshotStore.Draft draft = store.draft(name + WRITING);
      try {
        draft.truncate(0);
        DigestedView whole = DigestedView.of(view);
        ExactlyOnceView hosted = whole.content() instanceof ExactlyOnceView both ? both : null;
        effort.begin();
        BooleanSupplier eachPart =
            () -> {
              effort.advance();
              return cancelled.getAsBoolean();
            };
        SnapshotOutput out = new SnapshotOutput(draft, header, whole.writes(), hosted, eachPart);
        view.writeTo(out);
        String hash = out.finish();
        if (readsBack) {
          draft.sync();
          new FrameReader(name, draft).readBack(hash, eachPart);
        }
        draft.publish(name);
        foundDamaged.remove(name);
        return new SnapshotInfo(name, header, out.sizeBytes(), hash, hosted != null);
      } catch (Throwable e) {
        discard(draft, e);
        throw e;
      }
    }
  }

  private static void discard(SnapshotStore.Draft draft, Throwable reason) {
    try {
      draft.discard();
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  /**
   * Reads a snapshot from its first byte to its last and checks all of it.
   *
   * @param info of the snapshot
   * @throws UnusableSnapshotException if it is not what was written, or not that one any more
   * @throws IOException if the store fails
   */
  public void verify(SnapshotInfo info) throws IOException {
    try (SnapshotStore.Content content = store.open(info.name())) {
      FrameReader frames = new FrameReader(info.name(), content);
      frames.checkRest(effort);
      if (!frames.hash().equals(info.hash())) {
        throw new UnusableSnapshotException(info.name(), "it is another one now");
      }
    } catch (UnusableSnapshotException e) {
      foundDamaged(info, e);
      throw e;
    }
  }

  /**
   * Checks a snapshot, unless the last sender has checked it and then met a busy receiver. A new
   * node keeps many senders waiting, and each retry would read a whole file. If the file is damaged
   * meanwhile, the receiver refuses it, and the sender after that checks it again.
   */
  void verifyForSending(SnapshotInfo info) throws IOException {
    if (!info.equals(postponed.getAndSet(null))) {
      verify(info);
    }
  }

  void postponed(SnapshotInfo info) {
    postponed.set(info);
  }

  /**
   * Reads the exactly-once state of a snapshot, and nothing behind it.
   *
   * @param info of the snapshot
   * @return the state, an empty one if the snapshot has none
   * @throws UnusableSnapshotException if that part is not what was written
   * @throws IOException if the store fails
   */
  public ExactlyOnceState exactlyOnceState(SnapshotInfo info) throws IOException {
    try (SnapshotStore.Content content = content(info)) {
      return exactlyOnceState(new FrameReader(info.name(), content));
    } catch (UnusableSnapshotException e) {
      foundDamaged(info, e);
      throw e;
    }
  }

  ExactlyOnceState exactlyOnceState(FrameReader frames) throws IOException {
    return ExactlyOnceSections.read(frames, keptResultsBytes, resultMemory);
  }

  /** Opens the bytes of a snapshot, as they stand in the store. */
  SnapshotStore.Content content(SnapshotInfo info) throws IOException {
    return store.open(info.name());
  }

  /**
   * Takes up receiving a snapshot, where it was left if that was this very one. What was received
   * of another is removed.
   *
   * @param position its label
   * @param sizeBytes of the whole
   * @param hash that identifies it
   */
  Staging stage(LogPosition position, long sizeBytes, String hash) throws IOException {
    String draft = nameOf(position) + "-" + hash.substring(0, 16) + RECEIVING;
    for (String other : store.drafts()) {
      if (other.endsWith(RECEIVING) && !other.equals(draft)) {
        store.deleteDraft(other);
      }
    }
    String name = nameOf(position);
    return Staging.resume(
        store.draft(draft),
        name,
        sizeBytes,
        hash,
        this::checkOwner,
        effort,
        () -> foundDamaged.remove(name));
  }

  /**
   * Deletes what is beyond the newest ones: older snapshots and damaged ones as old; and what was
   * received in part of a snapshot that the replica does not need any more.
   *
   * @param keep minimum number of usable ones that stay
   * @param upTo those above this index do not count and are not touched
   * @return the names of what was deleted
   * @throws IOException if the store fails
   */
  public List<String> prune(int keep, long upTo) throws IOException {
    List<String> deleted = new ArrayList<>();
    for (String draft : store.drafts()) {
      if (draft.endsWith(RECEIVING) && draft.compareTo(nameOf(new LogPosition(upTo + 1, 0))) < 0) {
        store.deleteDraft(draft);
        deleted.add(draft);
      }
    }
    List<SnapshotInfo> counted = usableUpTo(upTo);
    if (counted.size() < keep) {
      return deleted;
    }
    String oldest = counted.get(keep - 1).name();
    for (String name : ownNames(store)) {
      if (name.compareTo(oldest) < 0) {
        store.delete(name);
        deleted.add(name);
      }
    }
    return deleted;
  }

  /**
   * Finds the index to which the log must reach back.
   *
   * @param keep number of usable snapshots that stay
   * @param upTo those above this index do not count
   * @return the index of the oldest that stays, or this index if there is none
   * @throws IOException if the store fails
   */
  public long oldestKept(int keep, long upTo) throws IOException {
    List<SnapshotInfo> counted = usableUpTo(upTo);
    return counted.isEmpty()
        ? upTo
        : counted.get(Math.min(keep, counted.size()) - 1).position().index();
  }

  private List<SnapshotInfo> usableUpTo(long index) throws IOException {
    return list().usable().stream().filter(info -> info.position().index() <= index).toList();
  }

  /** The place where they are. */
  @Override
  public String toString() {
    return store.toString();
  }

  @Override
  public void close() throws IOException {
    store.close();
  }

  /** Bytes at a position; fewer at the end. */
  static byte[] read(SnapshotStore.Content content, long position, int length) throws IOException {
    ByteBuffer into = ByteBuffer.allocate(length);
    long at = position;
    while (into.hasRemaining()) {
      int read = content.read(at, into);
      if (read < 0) {
        break;
      }
      at += read;
    }
    byte[] bytes = new byte[into.flip().remaining()];
    into.get(bytes);
    return bytes;
  }
}
