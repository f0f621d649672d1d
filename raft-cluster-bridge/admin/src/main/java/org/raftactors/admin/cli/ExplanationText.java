package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An explanation as lines for people. */
final class ExplanationText {

  private static final int WIDTH = 100;
  private static final int EVENTS = 10;

  /** Findings of a node that is cut off which may be the cause of that. */
  private static final Set<String> CAUSES_OF_A_CUT =
      Set.of("certificate", "connection-refused", "node-rejected", "node-starting", "node-stopped");

  /** A word, or a command in backticks. Each line of a wrapped command would run by itself. */
  private static final Pattern UNBROKEN = Pattern.compile("(?:`[^`\\n]*+`|\\S)++");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final List<String> lines = new ArrayList<>();

  private ExplanationText() {}

  /** Control characters become blanks: a message of the application must not steer the terminal. */
  static List<String> lines(JsonNode explanation, boolean ofPartition) {
    ExplanationText text = new ExplanationText();
    text.lines.add(
        explanation.path("summary").asText()
            + (explanation.path("findings").isEmpty() ? " No problem was found." : ""));
    explanation.path("findings").forEach(text::finding);
    explanation
        .path("otherViews")
        .forEach(view -> text.otherView(explanation.path("node").asText(), view));
    if (ofPartition) {
      text.replicas(explanation.path("partitions").path(0).path("replicas"));
      text.events(explanation.path("events"));
    }
    return text.lines.stream()
        .map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", " ").stripTrailing())
        .toList();
  }

  private void finding(JsonNode finding) {
    if (finding.has("repeated")) {
      return;
    }
    lines.add("");
    lines.add(
        finding.path("severity").asText().toUpperCase(Locale.ROOT)
            + " "
            + finding.path("code").asText());
    paragraph(finding.path("text").asText());
    List<String> others = JsonArrays.stream(finding.path("alsoOn")).map(JsonNode::asText).toList();
    if (!others.isEmpty()) {
      paragraph("The same holds on " + String.join(", ", others) + ".");
    }
    paragraph("To do: " + finding.path("remedy").asText());
  }

  private void otherView(String asked, JsonNode view) {
    lines.add("");
    lines.add(
        "%s is not down: it has answered this command, but %s does not reach it. Its own view:"
            .formatted(view.path("node").asText(), asked));
    paragraph(view.path("summary").asText());
    JsonArrays.stream(view.path("findings"))
        .filter(each -> CAUSES_OF_A_CUT.contains(each.path("code").asText()))
        .forEach(this::finding);
  }

  private void paragraph(String text) {
    StringBuilder line = new StringBuilder(" ");
    for (String word : UNBROKEN.matcher(text).results().map(MatchResult::group).toList()) {
      if (line.length() > 1 && line.length() + word.length() >= WIDTH) {
        lines.add(line.toString());
        line.setLength(1);
      }
      line.append(' ').append(word);
    }
    lines.add(line.toString());
  }

  private void replicas(JsonNode replicas) {
    int width =
        JsonArrays.stream(replicas)
            .mapToInt(each -> each.path("node").asText().length())
            .reduce("NODE".length(), Math::max);
    String row = "%-" + width + "s  %-10s %6s %12s %12s %12s %9s";
    lines.add("");
    lines.add(row.formatted("NODE", "ROLE", "TERM", "LAST", "COMMIT", "APPLIED", "LAG"));
    for (JsonNode replica : replicas) {
      lines.add(
          row.formatted(
              Stream.of("node", "role", "term", "lastIndex", "commitIndex", "appliedIndex", "lag")
                  .map(field -> replica.path(field).asText("?"))
                  .toArray()));
    }
  }

  private void events(JsonNode events) {
    if (!events.isEmpty()) {
      lines.add("");
    }
    for (int i = Math.min(EVENTS, events.size()) - 1; i >= 0; i--) {
      JsonNode event = events.get(i);
      lines.add(
          String.join(
              "  ",
              TIME.format(Instant.parse(event.path("time").asText())),
              event.path("node").asText(),
              event.path("text").asText()));
    }
  }
}
