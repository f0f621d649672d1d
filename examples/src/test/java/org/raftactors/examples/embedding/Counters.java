package org.raftactors.examples.embedding;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** Named counters. A command adds one, a query reads. */
public final class Counters implements StateMachine<String, String, Long> {

  /** Codecs of commands, queries and results. */
  public static final Codecs<String, String, Long> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, CborCodec.of(Long.class));

  private record State(Map<String, Long> counts) {}

  private static final Codec<State> STATE = CborCodec.of(State.class);

  private final Map<String, Long> counts = new TreeMap<>();

  @Override
  public Long apply(ApplyContext context, String name) {
    return counts.merge(name, 1L, Long::sum);
  }

  @Override
  public Long query(String name) {
    return counts.getOrDefault(name, 0L);
  }

  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(STATE.encode(new State(counts)));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] state = in.state().readAllBytes();
    counts.putAll(STATE.decode(state, 0, state.length).counts());
  }
}
