package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StoreVerdict;

/** A store that may lack its last write, on a node that loses a replica to another one. */
class MissedEndOfMovedReplicasTest {

  private final AtomicBoolean trusted = new AtomicBoolean();
  private final Set<String> held = new HashSet<>(Set.of("p1", "p2", "p3"));
  private final MissedEnd end = new MissedEnd(() -> Set.copyOf(held), Runnable::run);

  private final RocksDbStore store =
      (RocksDbStore)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {RocksDbStore.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "mayLackItsEnd" -> !trusted.get();
                    case "verdict" ->
                        new StoreVerdict(StoreVerdict.Kind.SOUND, "an end is missing");
                    case "directory" -> Path.of("unused");
                    case "trustEnd" -> {
                      trusted.set(true);
                      yield null;
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                  });

  /** p3 has caught up, and moves away. Then p1 catches up, and p2 has not. */
  @Test
  void store_isNotTrusted_beforeEachReplicaHasCaughtUp() {
    assertThat(end.concerns(store, "p2")).isTrue();
    end.caughtUp(store, "p3");
    held.remove("p3");
    end.caughtUp(store, "p1");

    assertThat(end.concerns(store, "p1")).isFalse();
    assertThat(end.concerns(store, "p2")).isTrue();
    end.caughtUp(store, "p2");
    assertThat(trusted).isTrue();
  }

  @Test
  void replicaWhoseDataIsDeleted_isNotWaitedFor() {
    assertThat(end.concerns(store, "p1")).isTrue();
    end.caughtUp(store, "p1");
    end.caughtUp(store, "p2");
    assertThat(trusted).isFalse();
    end.left(store, "p3");
    assertThat(trusted).isTrue();
  }
}
