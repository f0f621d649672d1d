package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;
import java.time.Instant;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Idempotent jobs. A job is stored once for its id, may run several times, and gets one result.
 * Each job is a key, and makes one call. A query is the id of a job.
 *
 * <p>Pass the job's id to other systems as an idempotency key. A job that is given up may have had
 * its effect. Its deadline counts from the {@code Submit}, so it runs again if it is submitted
 * again after a restore. For money, count from a due date.
 *
 * <p>Finished jobs stay, because they recognize a late {@code Submit}. Add a command that deletes
 * them once callers can no longer retry.
 */
public final class Jobs implements DiskMachine<Jobs.Command, String, Jobs.Job> {

  /** The stages of a job. */
  public enum Stage {
    /** No job has this id. */
    UNKNOWN,
    OPEN,
    DONE,
    /** No result has arrived in time. The job may still have had its effect. */
    GIVEN_UP
  }

  /** A job, whose result is empty until it is {@code DONE}. */
  public record Job(Stage stage, String result) {}

  /** Does the work of a job. It may block, and may run several times, even concurrently. */
  public interface Work {
    /** Returns the result, or throws to be tried again. The id is the idempotency key. */
    String run(String id, String payload) throws Exception;
  }

  /** Each command changes one job. */
  public sealed interface Command {
    String id();
  }

  /** Stores a job, unless its id is known. It is safe to retry at any later time. */
  @JsonTypeName("submit")
  public record Submit(String id, String payload, int secondsToFinish) implements Command {
    public Submit {
      requireNonNull(id);
      requireNonNull(payload);
      if (secondsToFinish <= 0) {
        throw new IllegalArgumentException(
            "secondsToFinish = " + secondsToFinish + ": must be positive");
      }
    }
  }

  /** The outcome of a job's call, or the command of its deadline. */
  @JsonTypeName("end")
  record End(String id, Job job) implements Command {}

  /** The request of a job's call. */
  record Run(String payload) {}

  public static final Codecs<Command, String, Job> CODECS =
      Codecs.of(Command.class, String.class, Job.class).withKeys(Command::id, id -> id);

  private static final String JOB = "job";

  /** Makes the application for the node of an actor system. */
  public static NamedApplication<Command, String, Job> application(
      ActorSystem<?> system, Work work) {
    var factory = StateStore.get(system).recording(new Jobs(), calls(work));
    return NamedApplication.of("jobs", 2, RaftApplication.of(CODECS, factory));
  }

  @Override
  public Job apply(ApplyContext context, Command command, DiskState state) {
    String id = command.id();
    Rows rows = state.of(id);
    if (command instanceof End end) {
      rows.put(JOB, Job.class, end.job());
    } else if (command instanceof Submit submit && rows.get(JOB, Job.class).isEmpty()) {
      rows.put(JOB, Job.class, new Job(Stage.OPEN, ""));
      Instant deadline = context.timestamp().plusSeconds(submit.secondsToFinish());
      rows.call(new Run(submit.payload()), deadline, new End(id, new Job(Stage.GIVEN_UP, "")));
    }
    return query(id, state);
  }

  static Calls<Command> calls(Work work) {
    return Calls.of(Command.class)
        .on("job", Run.class, (call, run) -> done(call.key(), work.run(call.key(), run.payload())))
        .limit(8, Duration.ofMinutes(5)); // jobs at a time on each node, and time for an attempt
  }

  private static End done(String id, String result) {
    return new End(id, new Job(Stage.DONE, result));
  }

  @Override
  public Job query(String id, DiskState state) {
    return state.of(id).get(JOB, Job.class).orElse(new Job(Stage.UNKNOWN, ""));
  }
}
