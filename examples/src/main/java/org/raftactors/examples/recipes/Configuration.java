package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * Replicated configuration: named documents with versions. A query is the name of a document.
 *
 * <p>Put settings that must change together into one document. {@code update} uses a request id,
 * because a retry would otherwise conflict with its own first attempt and make the change twice.
 * Processes that {@code watch} see a change at different times, so read the document if a decision
 * needs its newest version.
 */
public final class Configuration
    implements DiskMachine<Configuration.Replace, String, Configuration.Result> {

  /** A text in any format, such as HOCON. A missing document is empty and has version 0. */
  public record Document(long version, String text) {}

  /** Replaces a document if it still has the expected version. */
  public record Replace(String name, long expectedVersion, String text) {
    public Replace {
      requireNonNull(name);
      requireNonNull(text);
    }
  }

  /** The document after a request, and whether that request has replaced it. */
  public record Result(boolean replaced, Document document) {}

  public static final Codecs<Replace, String, Result> CODECS =
      Codecs.of(Replace.class, String.class, Result.class).withKeys(Replace::name, name -> name);

  /** Makes the application. One partition is enough, since configuration changes rarely. */
  public static NamedApplication<Replace, String, Result> application(ActorSystem<?> system) {
    return NamedApplication.of(
        "configuration",
        1,
        RaftApplication.of(CODECS, StateStore.get(system).recording(new Configuration())));
  }

  /**
   * Changes a document without overwriting the change of another caller.
   *
   * @param change computes the new text; it is called again after each conflict
   * @return the new document; if the stage fails, the change may or may not have been made
   */
  public static CompletionStage<Document> update(
      RaftClient<Replace, String, Result> client, String name, UnaryOperator<String> change) {
    return client
        .read(name, ReadLevel.LINEARIZABLE)
        .thenCompose(read -> replace(client, name, read.resultOrThrow().document(), change));
  }

  private static CompletionStage<Document> replace(
      RaftClient<Replace, String, Result> client,
      String name,
      Document seen,
      UnaryOperator<String> change) {
    Replace command = new Replace(name, seen.version(), change.apply(seen.text()));
    return client
        .proposeOnce(command, RequestId.of(UUID.randomUUID().toString(), command.text()))
        .thenCompose(
            outcome -> {
              Result result = outcome.resultOrThrow();
              return result.replaced()
                  ? completedStage(result.document())
                  : replace(client, name, result.document(), change);
            });
  }

  /**
   * Emits the present document, and then the newest version whenever the document has changed. The
   * source is silent while the partition is unavailable, so its consumer keeps the last version. It
   * polls, so it may skip versions, but it never goes back.
   */
  public static Source<Document, Cancellable> watch(
      RaftClient<Replace, String, Result> client, String name, Duration interval) {
    return Source.tick(Duration.ZERO, interval, name)
        .mapAsync(1, query -> client.read(query, ReadLevel.LINEARIZABLE))
        .filter(read -> read instanceof ReadResult.Answered)
        .map(read -> read.resultOrThrow().document())
        .dropRepeated();
  }

  @Override
  public Result apply(ApplyContext context, Replace command, DiskState state) {
    Result present = query(command.name(), state);
    if (present.document().version() != command.expectedVersion()) {
      return present;
    }
    Document next = new Document(command.expectedVersion() + 1, command.text());
    state.of(command.name()).put("document", Document.class, next);
    return new Result(true, next);
  }

  @Override
  public Result query(String name, DiskState state) {
    Optional<Document> stored = state.of(name).get("document", Document.class);
    return new Result(false, stored.orElse(new Document(0, "")));
  }
}
