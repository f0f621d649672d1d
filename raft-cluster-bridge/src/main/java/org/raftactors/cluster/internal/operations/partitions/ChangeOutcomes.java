package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NotChangedException;
import org.raftactors.internal.support.process.Stages;

/** Answers of the system partition as applications get them. */
public final class ChangeOutcomes {

  /** Time for a decision. */
  public static final Duration PATIENCE = Duration.ofSeconds(25);

  public static final String NOT_STARTED = "the node that was asked has not started";

  private ChangeOutcomes() {}

  /** Makes a request, if the node has started. */
  public static CompletionStage<ClusterChange> of(
      Optional<MapChanges> changes, Function<MapChanges, CompletionStage<SystemAnswer>> request) {
    if (changes.isEmpty()) {
      return refused(ClusterChange.Reason.OTHER, NOT_STARTED);
    }
    return request
        .apply(changes.get())
        .handle(
            (answer, failure) ->
                answer instanceof SystemAnswer.Refused refused
                    ? new ClusterChange.Refused(reason(refused.reason()), refused.text())
                    : failure == null ? new ClusterChange.Accepted() : failed(failure));
  }

  private static ClusterChange failed(Throwable failure) {
    String text = Restoration.reason(failure);
    return Stages.cause(failure) instanceof NotChangedException
        ? new ClusterChange.Refused(ClusterChange.Reason.OTHER, text)
        : new ClusterChange.Unknown(text);
  }

  public static CompletionStage<ClusterChange> refused(ClusterChange.Reason reason, String text) {
    return CompletableFuture.completedStage(new ClusterChange.Refused(reason, text));
  }

  private static ClusterChange.Reason reason(SystemAnswer.Reason reason) {
    return switch (reason) {
      case UNKNOWN -> ClusterChange.Reason.NO_SUCH_NODE;
      case BUSY, NOT_FOUNDED -> ClusterChange.Reason.BUSY;
      case IN_USE -> ClusterChange.Reason.NEEDED;
      case LEVEL_TOO_LOW -> ClusterChange.Reason.OLDER_RELEASE;
      case INVALID, TOO_MANY -> ClusterChange.Reason.INVALID;
      default -> ClusterChange.Reason.OTHER;
    };
  }
}
