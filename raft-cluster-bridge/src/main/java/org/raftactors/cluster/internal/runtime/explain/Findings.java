package org.raftactors.cluster.internal.runtime.explain;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;

/**
 * Collects findings, and merges those that differ only in partition and figures: a node that is
 * down makes one finding, not one for each of a thousand partitions.
 */
final class Findings {

  /** Texts quote exceptions of the application, which may have any length. */
  private static final int LONGEST_TEXT = 2_000;

  private record Key(
      Code code, Severity severity, Optional<NodeId> node, Object cause, String remedy) {}

  /** The words of a finding that another finding quotes. */
  record Problem(String text, String remedy) {}

  /** A finding that is being worded; {@link #report} adds it. */
  final class Draft {
    private final Code code;
    private final Severity severity;
    private final String text;
    private final List<PartitionId> partitions = new ArrayList<>();
    private final Map<String, Long> figures = new LinkedHashMap<>();
    private Optional<NodeId> node = Optional.empty();
    private Object cause = "";

    private Draft(Code code, Severity severity, String text) {
      this.code = code;
      this.severity = severity;
      String cut = text.length() > LONGEST_TEXT ? shortened(text) : text;
      this.text = cut.endsWith(".") ? cut : cut + ".";
    }

    Draft at(NodeId id) {
      node = Optional.of(id);
      return this;
    }

    Draft in(PartitionId partition) {
      partitions.add(partition);
      return this;
    }

    /** Keeps it apart from findings with another cause. */
    Draft cause(Object value) {
      cause = value;
      return this;
    }

    Draft figure(String name, long value) {
      figures.put(name, value);
      return this;
    }

    /** Adds the finding with its remedy, or merges it into an equal finding. */
    void report(String remedy) {
      Key key = new Key(code, severity, node, partitions.isEmpty() ? text : cause, remedy);
      Draft first = drafts.putIfAbsent(key, this);
      if (first != null) {
        first.partitions.addAll(partitions);
      }
    }

    private boolean isWarning(Set<Code> codes) {
      return severity != Severity.INFO && codes.contains(code);
    }

    private Finding finding(String remedy) {
      List<PartitionId> all = partitions.stream().distinct().toList();
      String more =
          all.size() > 1 ? " Likewise " + Words.some(all.subList(1, all.size())) + "." : "";
      return new Finding(
          code.word(),
          severity,
          node,
          all,
          text + more,
          remedy,
          Collections.unmodifiableMap(figures));
    }
  }

  private final Map<Key, Draft> drafts = new LinkedHashMap<>();

  Draft of(Severity severity, Code code, String text) {
    return new Draft(code, severity, text);
  }

  Draft warning(Code code, String text) {
    return of(Severity.WARNING, code, text);
  }

  Draft info(Code code, String text) {
    return of(Severity.INFO, code, text);
  }

  /** Tells whether one of these problems was found for the replica of a partition on a node. */
  boolean hasWarningAt(NodeId node, PartitionId partition, Set<Code> codes) {
    return drafts.values().stream()
        .filter(draft -> draft.isWarning(codes))
        .anyMatch(
            draft -> draft.node.equals(Optional.of(node)) && draft.partitions.contains(partition));
  }

  /** The first of these problems that was found for any of some partitions. */
  Optional<Problem> firstWarning(Set<Code> codes, Predicate<PartitionId> partitions) {
    return drafts.entrySet().stream()
        .filter(each -> each.getValue().isWarning(codes))
        .filter(each -> each.getValue().partitions.stream().anyMatch(partitions))
        .map(each -> new Problem(each.getValue().text, each.getKey().remedy()))
        .findFirst();
  }

  /** All findings, the most urgent first. */
  List<Finding> list() {
    return drafts.entrySet().stream()
        .sorted(
            Map.Entry.comparingByKey(Comparator.comparing(Key::severity).thenComparing(Key::code)))
        .map(each -> each.getValue().finding(each.getKey().remedy()))
        .toList();
  }

  /** Leaves no part of a quoted key, whose quotation mark a shell would find open. */
  private static String shortened(String text) {
    int word = text.lastIndexOf(' ', LONGEST_TEXT) + 1;
    boolean isQuoted = text.startsWith("'", word) || text.startsWith("$'", word);
    return text.substring(0, isQuoted ? word : LONGEST_TEXT) + "...";
  }
}
