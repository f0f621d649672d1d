package org.raftactors.internal.core.once;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The results that a table has gained and lost during a batch. A result that comes and goes within
 * the batch leaves no trace. Results from before a split or merge name no entry, and are left out.
 *
 * @param fromNothing true if the changes before this batch are unknown, so that all results count
 *     as added
 * @param added the outcomes by the index of their entry
 * @param removed the indexes of the results that are gone
 */
public record ResultChanges(boolean fromNothing, Map<Long, Outcome> added, List<Long> removed) {

  ResultChanges(boolean fromNothing) {
    this(fromNothing, new TreeMap<>(), new ArrayList<>(0));
  }

  void add(Outcome outcome) {
    if (counts(outcome)) {
      added.put(outcome.index(), outcome);
    }
  }

  void remove(Outcome outcome) {
    if (counts(outcome) && added.remove(outcome.index()) == null) {
      removed.add(outcome.index());
    }
  }

  private static boolean counts(Outcome outcome) {
    return outcome.kind() == Outcome.Kind.RESULT && outcome.index() > 0;
  }
}
