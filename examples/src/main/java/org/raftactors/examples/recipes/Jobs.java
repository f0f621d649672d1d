package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.FrozenMap;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.work.KeyGroups;
import org.raftactors.cluster.work.KeyWorker;

/**
 * Idempotent jobs. A job is stored once for its id, may run several times, and gets one result. A
 * worker claims a job for the time of its lease, after which any worker may claim the job again.
 */
public final class Jobs implements StateMachine<Jobs.Command, Jobs.Query, Jobs.Result> {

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
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Submit.class, name = "submit"),
    @JsonSubTypes.Type(value = Claim.class, name = "claim"),
    @JsonSubTypes.Type(value = Finish.class, name = "finish")
  })
  public sealed interface Command {
    String id();
  }

  /** Stores a job, unless its id is known. It is safe to retry at any later time. */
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
  public record Claim(String id) implements Command {
    public Claim {
      requireNonNull(id);
    }
  }

  /** Stores the result of a job, unless the job has a result. */
  public record Finish(String id, String result) implements Command {
    public Finish {
      requireNonNull(id);
      requireNonNull(result);
    }
  }

  /** Each query reads the state of one key. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Get.class, name = "get"),
    @JsonSubTypes.Type(value = Due.class, name = "due")
  })
  public sealed interface Query {
    String key();
  }

  /** Asks for one job. */
  public record Get(String id) implements Query {
    @Override
    public String key() {
      return GROUPS.keyOf(id);
    }
  }

  /** Asks for the jobs that are due by the caller's clock. The claim checks the log time. */
  public record Due(String key, long nowMillis) implements Query {}

  /** Whether a command was accepted, and the jobs that a request concerns. */
  public record Result(boolean accepted, List<Job> jobs) {}

  /** The application. */
  public static final NamedApplication<Command, Query, Result> APPLICATION =
      NamedApplication.of(
          "jobs",
          2,
          RaftApplication.of(
              new Codecs<>(
                      CborCodec.evolving(Command.class).strict(),
                      CborCodec.evolving(Query.class).strict(),
                      CborCodec.evolving(Result.class))
                  .withKeys(command -> GROUPS.keyOf(command.id()), Query::key),
              partition -> new Jobs()));

  private static final int MOST_JOBS_PER_SCAN = 16;
  private static final Codec<Job> JOB = CborCodec.evolving(Job.class);

  private record Slot(String key, long dueMillis, String id) {
    static final Comparator<Slot> ORDER =
        Comparator.comparing(Slot::key).thenComparingLong(Slot::dueMillis).thenComparing(Slot::id);

    static Slot of(Job job) {
      return new Slot(GROUPS.keyOf(job.request().id()), job.dueMillis(), job.request().id());
    }
  }

  private final FrozenMap<String, Job> jobs = FrozenMap.create();

  /** An index of the open jobs, which a restore computes again. */
  private final FrozenMap<Slot, Job> queue = FrozenMap.create(Slot.ORDER);

  /**
   * Returns the worker that runs jobs. Run it on every node.
   *
   * @param handler runs a job without blocking the caller, and gives its result; it must use the
   *     job's id as the idempotency key of its effects
   */
  public static KeyWorker worker(
      RaftClient<Command, Query, Result> client,
      Function<Submit, CompletionStage<String>> handler) {
    RaftSession<Command, Result> session = client.renewingSession();
    // #worker
    return KeyWorker.of(
        GROUPS,
        key ->
            client
                .read(new Due(key, System.currentTimeMillis()), ReadLevel.LINEARIZABLE)
                .thenApply(read -> read.resultOrThrow().jobs()),
        job -> attempt(session, job.request(), handler));
    // #worker
  }

  // #attempt
  private static CompletionStage<Boolean> attempt(
      RaftSession<Command, Result> session,
      Submit job,
      Function<Submit, CompletionStage<String>> handler) {
    return session
        .propose(new Claim(job.id()))
        .thenCompose(
            claim -> {
              if (!claim.resultOrThrow().accepted()) {
                return completedStage(false);
              }
              return completedFuture(job)
                  .thenCompose(handler)
                  .thenCompose(result -> session.propose(new Finish(job.id(), result)))
                  .thenApply(finish -> finish.resultOrThrow().accepted())
                  // This ends only the wait. A late result is still stored.
                  .orTimeout(job.leaseMillis(), TimeUnit.MILLISECONDS);
            });
  }

  // #attempt

  @Override
  public Result apply(ApplyContext context, Command command) {
    long now = context.timestamp().toEpochMilli();
    Job job = jobs.get(command.id());
    if (job == null) {
      return command instanceof Submit submit
          ? store(true, new Job(submit, Stage.OPEN, 0, now, ""))
          : new Result(false, List.of());
    }
    Submit request = job.request();
    if (command instanceof Finish finish && job.stage() != Stage.DONE) {
      return store(true, new Job(request, Stage.DONE, job.attempts(), now, finish.result()));
    }
    if (command instanceof Claim && job.stage() == Stage.OPEN && job.dueMillis() <= now) {
      long leaseEnd = now + request.leaseMillis();
      return job.attempts() < MOST_ATTEMPTS
          ? store(true, new Job(request, Stage.OPEN, job.attempts() + 1, leaseEnd, ""))
          : store(false, new Job(request, Stage.FAILED, job.attempts(), now, ""));
    }
    return new Result(false, List.of(job));
  }

  private Result store(boolean accepted, Job job) {
    Job before = jobs.put(job.request().id(), job);
    if (before != null) {
      queue.remove(Slot.of(before));
    }
    index(job);
    return new Result(accepted, List.of(job));
  }

  private void index(Job job) {
    if (job.stage() == Stage.OPEN) {
      queue.put(Slot.of(job), job);
    }
  }

  @Override
  public Result query(Query query) {
    if (query instanceof Due due) {
      Slot first = new Slot(due.key(), Long.MIN_VALUE, "");
      Slot end = new Slot(due.key(), due.nowMillis(), "");
      return new Result(true, List.copyOf(queue.page(first, end, MOST_JOBS_PER_SCAN).values()));
    }
    Job job = jobs.get(((Get) query).id());
    return new Result(true, job == null ? List.of() : List.of(job));
  }

  @Override
  public SnapshotView snapshot() {
    return jobs.snapshot(PlainCodecs.TEXT, JOB);
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    jobs.restore(in.state(), PlainCodecs.TEXT, JOB);
    jobs.forEach((id, job) -> index(job));
  }
}
