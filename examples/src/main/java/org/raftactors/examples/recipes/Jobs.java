package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.work.KeyGroups;
import org.raftactors.cluster.work.KeyWorker;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Idempotent jobs. A job is stored once for its id, may run several times, and gets one result. A
 * worker claims a job for the time of its lease, after which any worker may claim the job again.
 */
public final class Jobs implements DiskMachine<Jobs.Command, Jobs.Query, Jobs.Result> {

  /** The stored state depends on the number of keys, so that number may never change. */
  public static final KeyGroups GROUPS = KeyGroups.of(16);

  /** A job is given up when the lease of this attempt has ended without a result. */
  public static final int MOST_ATTEMPTS = 5;

  /** The stages of a job. The handler of a {@code FAILED} job may still have had its effect. */
  public enum Stage {
    OPEN,
    DONE,
    FAILED
  }

  /** A job, which can be claimed while it is open, from the log time {@code dueMillis} on. */
  public record Job(Submit request, Stage stage, int attempts, long dueMillis, String result) {}

  /** Each command changes one job. */
  public sealed interface Command {
    String id();
  }

  /** Stores a job, unless its id is known. It is safe to retry at any later time. */
  @JsonTypeName("submit")
  public record Submit(String id, String payload, int leaseMillis) implements Command {
    public Submit {
      requireNonNull(id);
      requireNonNull(payload);
      if (leaseMillis <= 0) {
        throw new IllegalArgumentException("leaseMillis = " + leaseMillis + ": must be positive");
      }
    }
  }

  /** Begins the next attempt at a job that is due. */
  @JsonTypeName("claim")
  public record Claim(String id) implements Command {
    public Claim {
      requireNonNull(id);
    }
  }

  /** Stores the result of a job, unless the job has a result. */
  @JsonTypeName("finish")
  public record Finish(String id, String result) implements Command {
    public Finish {
      requireNonNull(id);
      requireNonNull(result);
    }
  }

  /** Each query reads the state of one key. */
  public sealed interface Query {
    String key();
  }

  /** Asks for one job. */
  @JsonTypeName("get")
  public record Get(String id) implements Query {
    @Override
    public String key() {
      return GROUPS.keyOf(id);
    }
  }

  /** Asks for the jobs that are due by the caller's clock. The claim checks the log time. */
  @JsonTypeName("due")
  public record Due(String key, long nowMillis) implements Query {}

  /** Whether a command was accepted, and the jobs that a request concerns. */
  public record Result(boolean accepted, List<Job> jobs) {}

  public static final Codecs<Command, Query, Result> CODECS =
      Codecs.of(Command.class, Query.class, Result.class)
          .withKeys(command -> GROUPS.keyOf(command.id()), Query::key);

  private static final int MOST_JOBS_PER_SCAN = 16;
  private static final String JOB = "job/";

  /**
   * The prefix of an index, whose rows hold the ids of the open jobs in the order of their times.
   */
  private static final String DUE = "due/";

  /** Makes the application for the node of an actor system. */
  public static NamedApplication<Command, Query, Result> application(ActorSystem<?> system) {
    return NamedApplication.of(
        "jobs", 2, RaftApplication.of(CODECS, StateStore.get(system).recording(new Jobs())));
  }

  /**
   * Returns the worker that runs jobs. Run it on every node.
   *
   * @param handler runs a job without blocking the caller, and gives its result; it must use the
   *     job's id as the idempotency key of its effects
   */
  public static KeyWorker worker(
      RaftClient<Command, Query, Result> client,
      Function<Submit, CompletionStage<String>> handler) {
    // #worker
    return KeyWorker.of(
        GROUPS,
        key ->
            client
                .read(new Due(key, System.currentTimeMillis()), ReadLevel.LINEARIZABLE)
                .thenApply(read -> read.resultOrThrow().jobs()),
        job -> attempt(client, job.request(), handler));
    // #worker
  }

  // #attempt
  private static CompletionStage<Boolean> attempt(
      RaftClient<Command, Query, Result> client,
      Submit job,
      Function<Submit, CompletionStage<String>> handler) {
    // Each attempt has its own id. With a shared id, two workers would both get the accepted claim.
    String attempt = UUID.randomUUID().toString();
    return client
        .proposeOnce(new Claim(job.id()), RequestId.of("claim-" + attempt, job.id()))
        .thenCompose(
            claim -> {
              if (!claim.resultOrThrow().accepted()) {
                return completedStage(false);
              }
              RequestId finishId = RequestId.of("finish-" + attempt, job.id());
              return completedFuture(job)
                  .thenCompose(handler)
                  .thenCompose(result -> client.proposeOnce(new Finish(job.id(), result), finishId))
                  .thenApply(finish -> finish.resultOrThrow().accepted())
                  // This ends only the wait. A late result is still stored.
                  .orTimeout(job.leaseMillis(), TimeUnit.MILLISECONDS);
            });
  }

  // #attempt

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(GROUPS.keyOf(command.id()));
    long now = context.timestamp().toEpochMilli();
    Job job = find(rows, command.id()).orElse(null);
    if (job == null) {
      return command instanceof Submit submit
          ? store(rows, true, new Job(submit, Stage.OPEN, 0, now, ""))
          : new Result(false, List.of());
    }
    Submit request = job.request();
    if (command instanceof Finish finish && job.stage() != Stage.DONE) {
      return store(rows, true, new Job(request, Stage.DONE, job.attempts(), now, finish.result()));
    }
    if (command instanceof Claim && job.stage() == Stage.OPEN && job.dueMillis() <= now) {
      long leaseEnd = now + request.leaseMillis();
      return job.attempts() < MOST_ATTEMPTS
          ? store(rows, true, new Job(request, Stage.OPEN, job.attempts() + 1, leaseEnd, ""))
          : store(rows, false, new Job(request, Stage.FAILED, job.attempts(), now, ""));
    }
    return new Result(false, List.of(job));
  }

  private static Result store(Rows rows, boolean accepted, Job job) {
    String id = job.request().id();
    find(rows, id).ifPresent(before -> rows.delete(dueAt(before.dueMillis()) + id));
    rows.put(JOB + id, Job.class, job);
    if (job.stage() == Stage.OPEN) {
      rows.put(dueAt(job.dueMillis()) + id, String.class, id);
    }
    return new Result(accepted, List.of(job));
  }

  private static Optional<Job> find(Rows rows, String id) {
    return rows.get(JOB + id, Job.class);
  }

  /** All times have the same number of digits, so that the names of the rows sort by time. */
  private static String dueAt(long millis) {
    return DUE + HexFormat.of().toHexDigits(millis) + "/";
  }

  @Override
  public Result query(Query query, DiskState state) {
    Rows rows = state.of(query.key());
    if (query instanceof Due due) {
      RowRange range = RowRange.withPrefix(DUE).before(dueAt(due.nowMillis()));
      List<Job> jobs =
          rows.scan(range, MOST_JOBS_PER_SCAN).stream()
              .map(row -> find(rows, row.value(String.class)).orElseThrow())
              .toList();
      return new Result(true, jobs);
    }
    return new Result(true, find(rows, ((Get) query).id()).stream().toList());
  }
}
