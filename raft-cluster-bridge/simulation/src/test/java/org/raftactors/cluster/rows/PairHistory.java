package org.raftactors.cluster.rows;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.post.Letter;

/** What has really happened between two keys, whatever they remember. Letters count by hash. */
final class PairHistory {

  final Letter pair;
  final List<Long> sent = new ArrayList<>();
  final List<Long> received = new ArrayList<>();

  /** True if a restore may have lost a letter, or the command that sent it. */
  boolean damaged;

  boolean refuses;

  PairHistory(String from, String to) {
    pair = Letter.none(from, to);
  }

  static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }

  void send(Letter letter) {
    check(!sent.contains(letter.hash()), "a letter looks like an earlier letter");
    sent.add(letter.hash());
  }

  void receive(Letter letter) {
    check(!received.contains(letter.hash()), "delivered twice");
    check(damaged || sent.indexOf(letter.hash()) == received.size(), "lost or out of order");
    received.add(letter.hash());
  }

  boolean hasLoss(List<Letter> waiting) {
    List<Long> kept = new ArrayList<>(received);
    waiting.stream()
        .filter(each -> each.pair().equals(pair.pair()))
        .forEach(each -> kept.add(each.hash()));
    return !sent.containsAll(received) || !kept.containsAll(sent);
  }
}
