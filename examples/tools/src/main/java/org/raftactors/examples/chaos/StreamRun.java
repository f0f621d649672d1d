package org.raftactors.examples.chaos;

import java.util.List;
import org.raftactors.Token;

/**
 * Elements that one stream has emitted, from its start until it was stopped.
 *
 * @param node on which it ran
 * @param partition which it followed
 * @param after the index after which it began
 * @param elements at least one, in the order emitted
 */
record StreamRun(String node, long partition, long after, List<Element> elements) {

  /**
   * An entry that had an effect.
   *
   * @param token its place
   * @param millis its time of day
   * @param key of its commands
   * @param amounts the number that each of its commands adds, 0 for one that is no addition
   */
  record Element(Token token, long millis, String key, List<Long> amounts) {
    long index() {
      return token.index();
    }
  }

  StreamRun {
    elements = List.copyOf(elements);
  }

  long lastIndex() {
    return elements.stream().mapToLong(Element::index).reduce(after, Math::max);
  }
}
