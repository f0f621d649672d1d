package org.raftactors.cluster.testkit;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;

/**
 * Keeps a text for each key. The command "key:word" appends the word, and "key:?other" appends
 * whether the partition owns the other key. A query is a key.
 */
final class Notes implements StateMachine<String, String, String> {

  static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT)
          .withKeys(Notes::keyOf, query -> query);

  static final RaftApplication<String, String, String> APPLICATION =
      RaftApplication.of(CODECS, partition -> new Notes());

  private record State(Map<String, String> texts) {}

  private static final Codec<State> STATE = CborCodec.of(State.class);

  private final Map<String, String> texts = new TreeMap<>();

  private static String keyOf(String command) {
    return command.substring(0, command.indexOf(':'));
  }

  @Override
  public String apply(ApplyContext context, String command) {
    String word = command.substring(command.indexOf(':') + 1);
    String added = word.startsWith("?") ? "" + context.owns(word.substring(1)) : word;
    texts.merge(keyOf(command), added, (before, next) -> before + " " + next);
    return added;
  }

  @Override
  public String query(String key) {
    return texts.getOrDefault(key, "");
  }

  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(STATE.encode(new State(texts)));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] state = in.state().readAllBytes();
    texts.putAll(STATE.decode(state, 0, state.length).texts());
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Notes split(KeyRange moving) {
    Notes child = new Notes();
    child.texts.putAll(texts);
    child.texts.keySet().removeIf(key -> !moving.contains(key));
    texts.keySet().removeIf(moving::contains);
    return child;
  }

  @Override
  public void merge(StateMachine<String, String, String> other) {
    texts.putAll(((Notes) other).texts);
  }
}
