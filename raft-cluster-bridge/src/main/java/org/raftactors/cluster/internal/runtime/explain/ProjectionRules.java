package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.monitoring.ProjectionDelays.Report;

/**
 * Reports the projections that have ended with a failure, that are far behind, or that feed
 * themselves.
 */
final class ProjectionRules {
  private static final Duration LONG_DELAY = Duration.ofSeconds(30);

  private ProjectionRules() {}

  static void apply(Survey survey, Findings findings) {
    Stream<Report> all =
        survey.nodes().stream()
            .flatMap(node -> survey.facts(node.id()).projections().orElse(List.of()).stream());
    for (Report each : ProjectionDelays.worst(all)) {
      if (each.feedsItself()) {
        String text =
            "The projection '%s' at %s keeps handling commands that its own commits have written";
        findings
            .warning(Code.PROJECTION_CYCLE, text.formatted(each.name(), each.process()))
            .report(
                "Store its offset outside the application that it follows, and let its handler"
                    + " ignore the commands that it has proposed. For an effect on another system,"
                    + " use Rows.call instead of a projection.");
      }
      if (each.ended() || each.millis() >= LONG_DELAY.toMillis()) {
        String state = each.ended() ? "has ended" : "is " + Words.time(each.millis()) + " behind";
        String text = "The projection '%s' at %s %s: %s";
        findings
            .warning(
                Code.PROJECTION_BEHIND,
                text.formatted(each.name(), each.process(), state, each.reason()))
            .figure("delayMillis", each.millis())
            .report(
                "Read the log of that process, and look at the key with the command `rows`. To see"
                    + " the exception's message, set the logger org.raftactors.payloads to TRACE.");
      }
    }
  }
}
