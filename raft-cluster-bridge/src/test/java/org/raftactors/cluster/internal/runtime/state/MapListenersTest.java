package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;

class MapListenersTest {

  private final ClusterMap first = SystemPartitionTest.initial();
  private final MapListeners listeners = new MapListeners(first);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> calls = new ArrayList<>();

  private void change(long version) {
    listeners.changed(first.withVersion(version));
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void note(ClusterMap old, ClusterMap map) {
    calls.add(old.version() + " to " + map.version());
  }

  @Test
  void listener_getsEachChange_inOrder() {
    listeners.add(tasks::add, this::note);

    change(1);
    runTasks();
    change(2);
    runTasks();

    assertThat(calls).containsExactly("0 to 1", "1 to 2");
  }

  @Test
  void slowListener_getsSeveralChangesInOneStep() {
    listeners.add(tasks::add, this::note);

    change(1);
    change(2);
    change(3);
    assertThat(tasks).hasSize(1);
    runTasks();

    assertThat(calls).containsExactly("0 to 3");
  }

  @Test
  void change_isTold_whileTheListenerRuns() {
    listeners.add(
        tasks::add,
        (old, map) -> {
          note(old, map);
          if (map.version() == 1) {
            change(2);
            assertThat(tasks).as("one call at a time").isEmpty();
          }
        });

    change(1);
    runTasks();

    assertThat(calls).containsExactly("0 to 1", "1 to 2");
  }

  @Test
  void olderMaps_areNotTold() {
    change(5);
    listeners.add(tasks::add, this::note);

    change(4);
    change(5);
    assertThat(tasks).isEmpty();
    change(6);
    runTasks();

    assertThat(calls).containsExactly("5 to 6");
  }

  @Test
  void failure_doesNotStopTheListener() {
    listeners.add(
        tasks::add,
        (old, map) -> {
          note(old, map);
          throw new IllegalStateException("on purpose");
        });

    change(1);
    runTasks();
    change(2);
    runTasks();

    assertThat(calls).containsExactly("0 to 1", "1 to 2");
  }
}
