package org.raftactors.examples.embedding;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/**
 * The example for state on the heap: the number of pieces in stock, by article. The article is the
 * key of each request.
 */
public final class Stock implements StateMachine<Stock.Add, String, Long> {

  /**
   * Adds pieces, or takes them.
   *
   * @param article the key
   * @param pieces negative to take some
   */
  public record Add(String article, long pieces) {}

  /** Codecs of commands, queries and results. */
  public static final Codecs<Add, String, Long> CODECS =
      Codecs.of(Add.class, String.class, Long.class).withKeys(Add::article, article -> article);

  // #divisible
  private final Map<String, Long> pieces = new TreeMap<>();

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Stock split(KeyRange moving) {
    Stock child = new Stock();
    for (String article : pieces.keySet().stream().filter(moving::contains).toList()) {
      child.pieces.put(article, pieces.remove(article));
    }
    return child;
  }

  @Override
  public void merge(StateMachine<Add, String, Long> other) {
    pieces.putAll(((Stock) other).pieces);
  }

  // #divisible

  @Override
  public Long apply(ApplyContext context, Add command) {
    return pieces.merge(command.article(), command.pieces(), Long::sum);
  }

  @Override
  public Long query(String article) {
    return pieces.getOrDefault(article, 0L);
  }

  // #snapshot
  private record State(Map<String, Long> pieces) {}

  private static final Codec<State> STATE = Codec.of(State.class);

  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(STATE.encode(new State(pieces)));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] state = in.state().readAllBytes();
    pieces.putAll(STATE.decode(state, 0, state.length).pieces());
  }
  // #snapshot
}
