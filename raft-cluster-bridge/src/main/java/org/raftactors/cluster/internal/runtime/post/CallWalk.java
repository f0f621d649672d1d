package org.raftactors.cluster.internal.runtime.post;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.CallPage;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Lists or cancels stored calls for one request of an operator, whose steps run one after the
 * other. It visits the keys of the main application by their positions, so that splits and merges
 * neither hide nor repeat a call, and then the partitions with names by their ids.
 *
 * <p>A cancellation is an ordinary outcome with the command of the deadline. Only the first outcome
 * of a call finds its row, so the key never gets two commands, whatever is repeated.
 */
public final class CallWalk {

  /** What is done with the calls. */
  public enum Action {
    LIST,
    /** Leaves the calls without a deadline. */
    CANCEL,
    /** Also cancels the calls without a deadline, whose keys hear nothing. */
    CANCEL_SILENTLY
  }

  /** A call, with its age by the clock of this node. */
  public record Listed(PartitionId partition, CallPage.Item call, long ageMillis) {}

  /**
   * The result of a request.
   *
   * @param cancelled the calls that were found and have ended. A real outcome may have come first
   * @param left the calls that were not cancelled, because they have no deadline
   * @param next the token with which a further request goes on, unless all calls were visited
   */
  public record Page(List<Listed> calls, long cancelled, long left, Optional<String> next) {}

  /** The pattern of a token, which has the latest log time, {@link #named} and {@link #place}. */
  public static final String TOKEN = "|([\\w-]{4}){8,}+([\\w-]{2,3})?";

  /** After this time, a request begins no further step. */
  private static final Duration LONGEST = Duration.ofSeconds(5);

  private final NodePost post;
  private final NodeState state;
  private final ProcessEnvironment process;
  private final Action action;
  private final long began;
  private final List<Listed> listed = new ArrayList<>();
  private long cancelled;
  private long left;
  private long madeUntil;

  /** The id of the present partition, 0 in the main application's keys, or -1 at the end. */
  private long named;

  private byte[] place = RowPage.cursorAt(0);

  public CallWalk(NodePost post, NodeState state, ProcessEnvironment process, Action action) {
    this.post = post;
    this.state = state;
    this.process = process;
    this.action = action;
    this.began = process.nanoTime();
  }

  /**
   * Visits calls for some seconds.
   *
   * @param kind empty for all kinds
   * @param age the least age at the time of the first request. So calls that are made later, as by
   *     the keys of cancelled calls, are left alone
   * @param token empty, or the {@link Page#next} of the previous request
   * @param limit the most calls to list
   */
  public CompletionStage<Page> all(String kind, Optional<Duration> age, String token, int limit) {
    long now = process.currentTimeMillis();
    madeUntil = age.map(least -> Math.max(0, now - least.toMillis())).orElse(Long.MAX_VALUE);
    if (!token.isEmpty()) {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
      madeUntil = Math.min(madeUntil, in.getLong());
      named = in.getLong();
      place = Arrays.copyOfRange(in.array(), in.position(), in.limit());
    }
    // A failure must not hide what is done. If its cause lasts, the next request reports it.
    return walk(kind, limit)
        .exceptionallyCompose(
            failure ->
                listed.size() + cancelled + left == 0
                    ? CompletableFuture.failedStage(failure)
                    : completedStage(page()));
  }

  private CompletionStage<Page> walk(String kind, int limit) {
    if (named < 0 || listed.size() >= limit || isLate()) {
      return completedStage(page());
    }
    var partitions = state.routingMap().partitions();
    MappedPartition home = named == 0 ? partitions.at(0) : partitions.get(new PartitionId(named));
    if (home == null || home.isRetired()) {
      moveOn(new byte[0], -1);
      return walk(kind, limit);
    }
    NodeCarrier carrier = post.carrierOf(home);
    Supplier<@Nullable MappedPartition> owners =
        () ->
            named == 0
                ? carrier.routes().map().partitions().at(RowPage.positionOf(place))
                : carrier.routes().map().partition(home.id());
    MappedPartition owner = Objects.requireNonNullElse(owners.get(), home);
    long last = named == 0 ? owner.range().map(PositionRange::last).orElse(-1L) : -1;
    var query =
        new CallPage.Query(kind, madeUntil, place, last, limit - listed.size(), post.heaviest());
    return visit(carrier, owner, owners, query.asLetter())
        .thenAccept(done -> done.ifPresent(page -> moveOn(page.next(), last)))
        .thenComposeAsync(done -> walk(kind, limit), process.executor());
  }

  private boolean isLate() {
    return process.nanoTime() - began >= LONGEST.toNanos();
  }

  private void moveOn(byte[] next, long last) {
    place = next.length > 0 ? next : RowPage.cursorAt(last + 1);
    if (next.length == 0 && last == -1) {
      named =
          state.routingMap().partitions().all().stream()
              .filter(each -> each.name().isPresent() && each.id().value() > named)
              .mapToLong(each -> each.id().value())
              .min()
              .orElse(-1);
    }
  }

  private Page page() {
    ByteBuffer token = ByteBuffer.allocate(2 * Long.BYTES + place.length);
    token.putLong(madeUntil).putLong(named).put(place);
    String next = Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    return new Page(listed, cancelled, left, named < 0 ? Optional.empty() : Optional.of(next));
  }

  /**
   * Visits one call, or fails with an {@link IllegalArgumentException} if it cannot.
   *
   * @param in a named partition, or a partition of a named application
   */
  public CompletionStage<Page> one(String key, String id, Optional<PartitionId> in) {
    var partitions = state.routingMap().partitions();
    MappedPartition home = in.isPresent() ? partitions.get(in.get()) : partitions.at(0);
    if (home == null) {
      return CompletableFuture.failedStage(state.noSuchPartition(in.orElseThrow()));
    } else if (isLate()) {
      return CompletableFuture.failedStage(
          new IllegalStateException("the partition of the key is being split or merged"));
    }
    NodeCarrier carrier = post.carrierOf(home);
    MappedPartition owner = Objects.requireNonNullElse(carrier.ownerOf(key), home);
    return visit(carrier, owner, () -> carrier.ownerOf(key), Letter.none(key, id))
        .thenCompose(done -> done.isEmpty() ? one(key, id, in) : completedStage(only(key, id)));
  }

  private Page only(String key, String id) {
    if (listed.size() + cancelled == 0) {
      String text =
          left > 0
              ? "the call %2$s of the key %1$s has no deadline, so its key would never hear of the"
                  + " cancellation. To accept that, add --silently (over HTTP, silently=true)"
              : "the key %s has no pending call %s. Either the call has ended, or the key, the id"
                  + " or the partition is not as the command calls shows it";
      throw new IllegalArgumentException(text.formatted(LogText.key(key), LogText.key(id)));
    }
    named = -1;
    return page();
  }

  /** Reads a page, and acts on it. Gives nothing if its keys have moved to another partition. */
  private CompletionStage<Optional<CallPage>> visit(
      NodeCarrier carrier,
      MappedPartition owner,
      Supplier<@Nullable MappedPartition> owners,
      Letter query) {
    byte[] bytes = new Packet(Packet.Kind.CALLS, List.of(query)).encode();
    return carrier
        .engine()
        .read(owner, bytes, ReadLevel.LINEARIZABLE, LONGEST)
        .thenCompose(
            answer -> {
              if (!(answer instanceof Rejection no)) {
                return act(carrier, owner, CallPage.of(carrier.lettersOf(answer.resultOrThrow())));
              } else if (no.cause().equals(RejectCause.QUERY_UNREADABLE)) {
                throw new IllegalArgumentException(
                    owner.id()
                        + " was answered by a node whose release cannot list or cancel calls."
                        + " Upgrade all nodes first");
              } else if (owner.equals(owners.get())) {
                throw new IllegalStateException(owner.id() + " does not answer. " + no.detail());
              }
              return completedStage(Optional.empty());
            });
  }

  private CompletionStage<Optional<CallPage>> act(
      NodeCarrier carrier, MappedPartition owner, CallPage page) {
    if (action == Action.LIST) {
      long now = process.currentTimeMillis();
      for (CallPage.Item each : page.calls()) {
        listed.add(new Listed(owner.id(), each, Math.max(0, now - each.madeAtMillis())));
      }
      return completedStage(Optional.of(page));
    }
    List<Letter> outcomes =
        page.calls().stream()
            .filter(each -> each.hasDeadline() || action == Action.CANCEL_SILENTLY)
            .map(CallPage.Item::cancellation)
            .toList();
    return (outcomes.isEmpty()
            ? completedStage(Post.DONE)
            : carrier.propose(outcomes.get(0).from(), CallOutcome.carrying(outcomes)))
        .thenApply(
            verdict -> {
              if (verdict != Post.DONE) {
                return Optional.empty();
              }
              cancelled += outcomes.size();
              left += page.calls().size() - outcomes.size();
              return Optional.of(page);
            });
  }
}
