package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the numbers that the keys hold in the end with what was promised of each addition. */
final class OnceJudge {

  private OnceJudge() {}

  /**
   * Judges the counter.
   *
   * @param sent number of ids that were used
   * @param answers all, those to repeated requests included
   * @param lostResults ids for which a node said that the increment was applied, but its result
   *     lost
   * @param value of the counter in the end
   */
  static void counter(
      int sent,
      List<Increments.Answer> answers,
      Set<Integer> lostResults,
      long value,
      Findings findings) {
    Map<Integer, Increments.Answer> first = new HashMap<>();
    Set<Long> values = new HashSet<>();
    List<String> changed = new ArrayList<>();
    List<String> impossible = new ArrayList<>();
    for (Increments.Answer answer : answers) {
      Increments.Answer before = first.putIfAbsent(answer.id(), answer);
      if (before != null && !before.agreesWith(answer)) {
        changed.add(before + ", then " + answer);
      } else if (before == null
          && (!values.add(answer.value()) || answer.value() < 1 || answer.value() > value)) {
        impossible.add(answer.toString());
      }
    }
    findings.violations("a repeated request got another answer", changed);
    findings.violations(
        "an increment got the value of another one, or one that the counter never had", impossible);
    Set<Integer> applied = new HashSet<>(first.keySet());
    applied.addAll(lostResults);
    if (value < applied.size() || value > sent) {
      findings.violation(
          "the counter is %d after %d increments, of which %d were acknowledged"
              .formatted(value, sent, applied.size()));
    }
    if (applied.size() < sent) {
      findings.doubt(
          "the outcome of %d increments stayed unknown".formatted(sent - applied.size()));
    }
  }

  /** Judges the outcomes of a ticket that cannot have expired; an empty one is missing. */
  static void decisions(
      String key, boolean firstCommits, List<String> outcomes, Findings findings) {
    String decided = firstCommits ? "Applied" : "RolledBack";
    if (outcomes.stream().anyMatch(outcome -> !outcome.isEmpty() && !outcome.equals(decided))) {
      findings.violation(
          "the first decision on %s means %s, but the outcomes are %s"
              .formatted(key, decided, outcomes));
    }
  }

  /** Judges the keys of the full load by their numbers. */
  static void floods(List<FloodedKey> keys, Map<String, Long> values, Findings findings) {
    findings.violations(
        "the writes of a flood were not applied once each and in order",
        keys.stream()
            .filter(key -> !key.explains(values.getOrDefault(key.key(), 0L)))
            .map(key -> "%s has come to %d".formatted(key, values.getOrDefault(key.key(), 0L)))
            .toList());
  }

  /** Judges trials by the numbers of their keys. */
  static void trials(List<Trial> trials, Map<String, Long> values, Findings findings) {
    List<String> miscounted = new ArrayList<>();
    List<String> disordered = new ArrayList<>();
    List<String> parted = new ArrayList<>();
    for (Trial trial : trials) {
      long value = values.getOrDefault(trial.key(), 0L);
      for (int i = 0; i < trial.steps().size(); i++) {
        Trial.Step step = trial.steps().get(i);
        long times = Trial.times(value, i);
        if (!step.promise().allows(times)) {
          miscounted.add("step %d of %s was applied %d times".formatted(i, trial, times));
        } else if (step.sum() != 0 && step.sum() != value % Trial.amount(i + 1)) {
          disordered.add(
              "step %d of %s saw %#x of %#x".formatted(i, trial.key(), step.sum(), value));
        }
      }
      if (value >= Trial.amount(trial.steps().size())) {
        miscounted.add("%s has come to %#x".formatted(trial, value));
      }
      if (trial.kind() == Trial.Kind.BATCH
          && value != 0
          && trial.commands(value) < trial.steps().size()) {
        parted.add("%s has come to %#x".formatted(trial, value));
      }
    }
    findings.violations("a command was not applied as often as promised", miscounted);
    findings.violations("commands were not applied in the order sent", disordered);
    findings.violations("a batch was applied in part", parted);
  }
}
