package org.raftactors.cluster.nodesim.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/**
 * Reads a finding as a person does. It uses only the words of the text and of the remedy, so a
 * remedy that names the wrong command or the wrong node makes the operator do the wrong thing.
 */
public record Advice(Finding finding) {

  /** The things that a remedy can ask for. */
  public enum Kind {
    /** Nothing is wrong, so the change ends soon. */
    WAIT,
    /** The cluster gives up after the time of a setting, which is the argument. */
    OUTWAIT,
    /** The nodes in the arguments are started, and their disks and their network are repaired. */
    REPAIR,
    ADD_A_NODE,
    /** The node in the argument is stopped, and a new node replaces it. */
    REPLACE,
    /** The arguments are the words of a command of {@code kv-admin}. */
    COMMAND
  }

  /** One of the alternatives in a remedy. */
  public record Way(Kind kind, List<String> arguments) {

    /** Returns the name of the command, or else of the kind. */
    public String name() {
      return kind == Kind.COMMAND ? arguments.get(0) : kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
      return ((kind == Kind.COMMAND ? "" : name() + " ") + String.join(" ", arguments)).strip();
    }
  }

  private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) (?=[A-Z])");
  private static final Pattern WAIT = Pattern.compile("^(Wait|It begins)\\b");
  private static final Pattern SETTING = Pattern.compile("[Aa]fter (raft-actors[.a-z-]*[a-z])");
  private static final Pattern REPAIR =
      Pattern.compile("Remove that cause|[Rr]epair the|Free disk space|Bring .*back");
  private static final Pattern REPLACE = Pattern.compile("a new node that replaces (n\\d+)");
  private static final Pattern COMMAND = Pattern.compile("`([^`]+)`");
  private static final Pattern NODE = Pattern.compile("\\b(n\\d+)\\b");
  private static final Pattern PARTITION = Pattern.compile("\\bp(\\d+)\\b");
  private static final Pattern BEFORE_THE_CAUSE =
      Pattern.compile(".*(waits: |, but (?!cannot)|no leader[^:.]*: |cannot give away [^:]*: )");

  /** The steps that can lose acknowledged writes. */
  private static final Pattern DESTRUCTIVE =
      Pattern.compile("`recover`|`remove\\b|[Rr]estore a backup");

  /** Returns the alternatives for a cluster that has its majorities, and no maintenance to end. */
  public List<Way> ways() {
    List<Way> ways = new ArrayList<>();
    for (String sentence : sentences()) {
      if (!isAboutALoss(sentence) && !sentence.startsWith("After its maintenance")) {
        read(sentence, ways);
      }
    }
    return ways.stream().distinct().toList();
  }

  private void read(String sentence, List<Way> ways) {
    if (WAIT.matcher(sentence).find()) {
      ways.add(new Way(Kind.WAIT, List.of()));
    }
    if (REPAIR.matcher(sentence).find()) {
      String cause = BEFORE_THE_CAUSE.matcher(finding.text()).replaceFirst("");
      ways.add(new Way(Kind.REPAIR, all(NODE, cause)));
    }
    if (sentence.contains("add a node")) {
      ways.add(new Way(Kind.ADD_A_NODE, List.of()));
    }
    all(SETTING, sentence).forEach(path -> ways.add(new Way(Kind.OUTWAIT, List.of(path))));
    all(REPLACE, sentence).forEach(node -> ways.add(new Way(Kind.REPLACE, List.of(node))));
    all(COMMAND, sentence)
        .forEach(line -> ways.add(new Way(Kind.COMMAND, List.of(line.split(" ", -1)))));
  }

  /** Returns the partitions that the finding lists, and then those that only its text names. */
  public List<PartitionId> partitions() {
    Stream<PartitionId> named =
        all(PARTITION, finding.text()).stream().map(Long::valueOf).map(PartitionId::new);
    return Stream.concat(finding.partitions().stream(), named).distinct().toList();
  }

  /** Tells whether the remedy mentions a step that can lose acknowledged writes. */
  public boolean risksData() {
    return DESTRUCTIVE.matcher(finding.remedy()).find();
  }

  /** Tells whether the remedy asks for such a step even if the missing nodes can come back. */
  public boolean risksDataWithoutALoss() {
    return sentences().stream()
        .anyMatch(each -> DESTRUCTIVE.matcher(each).find() && !isAboutALoss(each));
  }

  /** Returns the name of the partition that the remedy offers to remove after a loss. */
  public Optional<String> removable() {
    return all(COMMAND, finding.remedy()).stream()
        .filter(line -> line.startsWith("remove "))
        .map(line -> line.substring("remove ".length()))
        .findFirst();
  }

  private static boolean isAboutALoss(String sentence) {
    return sentence.matches("(Only if|If) a majority is (lost|gone) for good, .*");
  }

  private List<String> sentences() {
    return List.of(SENTENCE_END.split(finding.remedy(), -1));
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(each -> each.group(1)).distinct().toList();
  }
}
