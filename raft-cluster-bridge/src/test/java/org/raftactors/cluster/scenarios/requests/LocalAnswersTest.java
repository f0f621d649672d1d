package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.fixtures.Retry;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A replica hands a plain answer to a client of its own actor system without the codec. */
class LocalAnswersTest {

  record Line(long cents) {}

  record Lines(List<Line> lines) {}

  private static final Line LINE = new Line(5);

  private static final class Statement implements DiskMachine<String, String, Lines> {
    @Override
    public Lines apply(ApplyContext context, String command, DiskState state) {
      return query(command, state);
    }

    @Override
    public Lines query(String query, DiskState state) {
      return new Lines(List.of(LINE));
    }
  }

  @Test
  void answer_sharesItsRecords_onceItsClassHasPassedTheCodec(@TempDir Path data) {
    var settings = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseMap(settings));
    try {
      var application =
          RaftApplication.of(
              Codecs.of(String.class, String.class, Lines.class).withKeys(key -> key, key -> key),
              StateStore.get(kit.system()).recording(new Statement()));
      var group = RaftGroup.of(kit.system(), "lines", 1, application);
      kit.spawn(group.replica(1));

      Lines first = Retry.read(() -> group.client().read("k", ReadLevel.LINEARIZABLE)).result();
      Lines next = Retry.read(() -> group.client().read("k", ReadLevel.LINEARIZABLE)).result();

      assertThat(next).isEqualTo(first);
      assertThat(next.lines()).isInstanceOf(ArrayList.class).singleElement().isSameAs(LINE);
    } finally {
      ActorTestKit.shutdown(kit.system(), RealCluster.LONG);
    }
  }
}
