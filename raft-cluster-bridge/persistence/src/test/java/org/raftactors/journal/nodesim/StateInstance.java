package org.raftactors.journal.nodesim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.nodesim.History.Write;

/** Calls the durable state store as Pekko's {@code DurableStateBehavior} does. */
final class StateInstance extends Instance {

  static final String TAG = "s";

  StateInstance(Caller at, History history) {
    super(at, history);
  }

  @SuppressWarnings("unchecked") // A class literal has no type argument.
  private DurableStateUpdateStore<Object> store() {
    return DurableStateStoreRegistry.get(at.system())
        .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftPersistence.STATE_STORE);
  }

  @Override
  CompletableFuture<Boolean> recover() {
    long highest = history.highest();
    long erasedTo = history.erasedTo();
    return call(
        "recovery of a state",
        () -> store().getObject(history.id),
        state -> {
          number = state.revision();
          last = (String) state.value().orElse(History.DELETED);
          if (number > 0) {
            history.found(number, last, "a recovery in " + at.process());
          }
          recoveredAt = world.now();
          history.recoveredNothingUpTo(
              number - (state.value().isPresent() ? 1 : 0), erasedTo, true);
          history.recovered("its state", number, highest);
        },
        failure -> stop());
  }

  @Override
  CompletableFuture<Boolean> write() {
    return upsert("");
  }

  @Override
  void act(RandomGenerator random) {
    // A state that begins with a deletion would have no tag.
    boolean deletes = number > 0 && random.nextInt(5) == 0;
    var unused = deletes ? delete() : upsert(random.nextInt(60) == 0 ? PADDING : "");
  }

  private CompletableFuture<Boolean> upsert(String padding) {
    history.mayRemoveUpTo(number);
    Write write = history.begin(number, last, List.of(TAG), true).get(0);
    return store(
        "write of a state",
        List.of(write),
        () -> store().upsertObject(history.id, write.number, write.name + padding, TAG));
  }

  private CompletableFuture<Boolean> delete() {
    history.mayRemoveUpTo(number);
    Write write = history.beginDeletion(number, last);
    return store(
        "deletion of a state",
        List.of(write),
        () -> store().deleteObject(history.id, write.number));
  }
}
