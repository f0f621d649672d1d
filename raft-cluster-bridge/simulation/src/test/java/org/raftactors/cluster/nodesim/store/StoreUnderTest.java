package org.raftactors.cluster.nodesim.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import org.raftactors.persistence.rocksdb.internal.RealStoreFaults;
import org.raftactors.persistence.rocksdb.internal.StuckDisk;

/** The real store or its model, with the ways in which a test brings about the same faults. */
abstract class StoreUnderTest {

  abstract NodeEnvironment environment();

  abstract Config plugins();

  abstract void freeBytes(StoreUser user, long bytes);

  abstract void failNextWrite(StoreUser user);

  /** Fails the next write for lack of space. */
  abstract void fillUp(StoreUser user);

  /** Holds up all writes, and returns the action that lets them continue. */
  abstract Runnable hang(StoreUser user);

  /** Makes the last batches of a stopped store unreadable. The first of them holds a text. */
  abstract void damageEnd(Path directory, int batches, String text) throws IOException;

  /** Removes the last batch of a stopped store. */
  abstract void cutOffEnd(Path directory) throws IOException;

  StoreUser user(Path directory, String... settings) {
    return new StoreUser(environment(), plugins(), directory, settings);
  }

  ReadOnlyStore readOnly(Path directory) {
    return environment().stores().readOnly(directory, directory);
  }

  static final class Real extends StoreUnderTest {

    @Override
    NodeEnvironment environment() {
      return NodeEnvironment.real();
    }

    @Override
    Config plugins() {
      return ConfigFactory.empty();
    }

    @Override
    void freeBytes(StoreUser user, long bytes) {
      RealStoreFaults.freeBytes(user.store(), bytes);
    }

    @Override
    void failNextWrite(StoreUser user) {
      RealStoreFaults.failNextWrite(user.store(), "IO error: planned");
    }

    @Override
    void fillUp(StoreUser user) {
      RealStoreFaults.failNextWrite(user.store(), "No space left on device");
    }

    @Override
    Runnable hang(StoreUser user) {
      CompletableFuture<Done> released = new CompletableFuture<>();
      StuckDisk.until(Adapter.toTyped(user.system), released);
      return () -> released.complete(Done.getInstance());
    }

    @Override
    void damageEnd(Path directory, int batches, String text) throws IOException {
      Path log = RealStoreFaults.lastSegment(directory);
      byte[] bytes = Files.readAllBytes(log);
      int at = new String(bytes, ISO_8859_1).indexOf(text);
      Arrays.fill(bytes, at, at + text.length(), (byte) 0);
      Files.write(log, bytes);
    }

    @Override
    void cutOffEnd(Path directory) throws IOException {
      RealStoreFaults.undoLastBlock(directory);
    }
  }

  static final class Model extends StoreUnderTest {

    final SimulatedStores stores = new SimulatedStores();
    final StoreDevice device = stores.newDevice();

    @Override
    NodeEnvironment environment() {
      return NodeEnvironment.real().withStores(device.newProcess(ProcessEnvironment.real()));
    }

    @Override
    Config plugins() {
      return SimulatedStores.plugins();
    }

    @Override
    void freeBytes(StoreUser user, long bytes) {
      device.limitFreeBytes(bytes);
    }

    @Override
    void failNextWrite(StoreUser user) {
      device.failNextWrites(1);
    }

    @Override
    void fillUp(StoreUser user) {
      device.limitFreeBytes(0);
    }

    @Override
    Runnable hang(StoreUser user) {
      device.hang();
      return device::resume;
    }

    @Override
    void damageEnd(Path directory, int batches, String text) {
      stores.damageEnd(directory, batches);
    }

    @Override
    void cutOffEnd(Path directory) {
      stores.cutOffEnd(directory, 1);
    }
  }
}
