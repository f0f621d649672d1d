package org.raftactors.cluster.nodesim.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * A bucket that tears, delays, refuses and loses objects. Nodes reach it through {@link #from}, and
 * judges and tools through {@link #intact}. An upload is not atomic: half of the object can be read
 * while the upload runs, and stays there if the process ends.
 */
public final class FaultyStore {

  /**
   * Misbehaviour of the store. Several troubles may be in force at once.
   *
   * @param machine the only machine that is hit, or null for all machines
   * @param failing the share of calls that fail, before or after their effect; 1 refuses all calls
   * @param tearing the share of uploads that store only a part, and report success
   * @param delay the longest time that is added to a call, unless the trouble ends first
   */
  public record Trouble(
      @Nullable Machine machine, double failing, double tearing, Duration delay) {}

  /** Sees what the nodes do to the store. */
  public interface Observer {
    /** A node begins an upload, whatever will come of it. */
    void puts(Machine by, String name, byte[] content);

    /** A node deletes an object that exists. */
    void deletes(Machine by, String name);
  }

  private static final long USUAL_NANOS = 20_000_000;
  private static final long LOOK_EVERY_NANOS = 500_000_000;

  private final World world;
  private final String name;
  private final RandomGenerator random;
  private final MemoryStore contents = new MemoryStore();
  private final List<Trouble> troubles = new ArrayList<>();
  private final List<Observer> observers = new ArrayList<>();
  private final List<String> lost = new ArrayList<>();

  public FaultyStore(World world, String name) {
    this.world = world;
    this.name = name;
    this.random = world.random("store " + name);
  }

  /** Gives a site the store at which {@link StoreFault} aims, and connects all its machines. */
  public static FaultyStore addTo(Site site) {
    FaultyStore store = new FaultyStore(site.world(), "bucket");
    site.addPart(FaultyStore.class, store);
    site.machines().forEach(machine -> machine.useArchive(store.from(machine)));
    site.onNewMachine(machine -> machine.useArchive(store.from(machine)));
    return store;
  }

  /** Returns the store as the node on a machine sees it. Its calls block in virtual time. */
  public BackupStore from(Machine machine) {
    return new Client(machine);
  }

  /** Returns the objects, without any trouble and without a delay. */
  public MemoryStore intact() {
    return contents;
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  public void add(Trouble trouble) {
    troubles.add(trouble);
  }

  public void remove(Trouble trouble) {
    troubles.remove(trouble);
  }

  public boolean isSound() {
    return troubles.isEmpty();
  }

  /** Removes an object without telling anybody. */
  public void lose(String object) {
    contents.objects.remove(object);
    lost.add(object);
  }

  /** Returns the names of all objects that the store has lost. */
  public List<String> lost() {
    return List.copyOf(lost);
  }

  public static boolean isPointer(String object) {
    return object.contains("newest");
  }

  private final class Client implements BackupStore {
    private final Machine machine;

    Client(Machine machine) {
      this.machine = machine;
    }

    @Override
    public void put(String object, InputStream content, long size) throws IOException {
      byte[] bytes = content.readAllBytes();
      boolean exists = contents.objects.containsKey(object);
      if (exists && isPointer(object)) { // A deposed archiver and its successor may both write it.
        throw new FileAlreadyExistsException(object);
      } else if (bytes.length != size || exists) {
        world.fail("archive", machine + " stores " + object + " twice, or with a wrong size");
      }
      observers.forEach(observer -> observer.puts(machine, object, bytes));
      mayFail("put");
      contents.objects.put(object, Arrays.copyOf(bytes, bytes.length / 2));
      pass(Randoms.skewed(random, 0, USUAL_NANOS));
      delay();
      mayFail("put with a part stored");
      boolean tears = hits().stream().anyMatch(each -> random.nextDouble() < each.tearing);
      if (tears) {
        world.count("store: object torn");
      }
      contents.objects.put(
          object, tears ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);
      mayFail("put with all stored");
    }

    @Override
    public InputStream get(String object) throws IOException {
      delay();
      mayFail("get");
      byte[] bytes = contents.get(object).readAllBytes();
      int half = bytes.length / 2;
      InputStream rest =
          new InputStream() {
            private final InputStream in = new ByteArrayInputStream(bytes, half, bytes.length);

            @Override
            public int read() throws IOException {
              return in.read();
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
              if (in.available() == bytes.length - half) {
                mayFail("get in the middle");
              }
              return in.read(into, offset, length);
            }
          };
      return new SequenceInputStream(new ByteArrayInputStream(bytes, 0, half), rest);
    }

    /** The answer may be outdated when it arrives. */
    @Override
    public List<String> list() throws IOException {
      delay();
      mayFail("list");
      List<String> names = contents.list();
      delay();
      return names;
    }

    @Override
    public void delete(String object) throws IOException {
      delay();
      mayFail("delete");
      if (contents.objects.containsKey(object)) {
        observers.forEach(observer -> observer.deletes(machine, object));
        contents.delete(object);
      }
    }

    private List<Trouble> hits() {
      return troubles.stream()
          .filter(each -> each.machine == null || each.machine == machine)
          .toList();
    }

    private void mayFail(String call) throws IOException {
      if (hits().stream().anyMatch(each -> random.nextDouble() < each.failing)) {
        world.count("store: failed " + call);
        throw new IOException("the bucket fails in a " + call);
      }
    }

    private void delay() {
      for (Trouble trouble : hits()) {
        long left = (long) (random.nextDouble() * trouble.delay.toNanos());
        for (; left > 0 && troubles.contains(trouble); left -= LOOK_EVERY_NANOS) {
          pass(Math.min(left, LOOK_EVERY_NANOS));
        }
      }
    }

    private void pass(long nanos) {
      var process = machine.process().process();
      process.join(process.timer(nanos));
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
