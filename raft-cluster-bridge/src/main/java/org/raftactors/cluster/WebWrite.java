package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.raftactors.internal.core.once.Outcome.Kind.DONE;
import static org.raftactors.internal.core.once.Outcome.Kind.MISMATCH;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.core.once.Fingerprints;
import org.raftactors.internal.core.once.Outcome;

/**
 * One attempt to apply a command once for a caller's {@link IdempotencyKey}. All ids and
 * fingerprints here are part of the stored format.
 *
 * <p>A node of release 0.8.0 uses the header as it was sent for the id, and a hash of the content
 * for the fingerprint. It must find that id taken, or it would apply a retry again. So a write has
 * three possible ids, which it tries in this order: the text, the text in quotes, and the text with
 * the caller's name. It passes an id only if that is reserved or another caller holds it, which the
 * {@linkplain Fingerprints fingerprint} tells. It then renews that id, so the id lasts as long as
 * retries may come, and every copy of the write ends at the same id.
 *
 * <p>A write in quotes reserves the first id instead of using it, which leads a retry without
 * quotes to the second id. An id whose holder is unknown is never passed. The write gets its result
 * if the content is the same, and is refused otherwise.
 *
 * <p>The fingerprint of an unnamed caller includes one of its {@linkplain WebRequest#identities
 * identities}. Its write gets the result of an attempt that had any of them.
 */
final class WebWrite<C, R> {

  private static final int TEXT = 0;
  private static final int QUOTED = 1;
  private static final int WITH_CALLER = 2;

  private final RaftClient<C, ?, R> client;
  private final String key;
  private final C command;
  private final IdempotencyKey header;
  private final List<String> ids;
  private final long end;
  private final boolean hasCaller;

  /** The fingerprint of release 0.8.0, and of a request without a caller and credentials. */
  private final long ofContent;

  /** The fingerprints that an earlier attempt may have had. The first is that of this attempt. */
  private final List<Long> own;

  WebWrite(
      RaftClient<C, ?, R> client,
      WebRequest request,
      IdempotencyKey header,
      List<String> identities,
      String key,
      C command,
      Duration within) {
    this.client = client;
    this.key = key;
    this.command = command;
    this.header = header;
    this.end = client.hosted().process().nanoTime() + RaftClient.checked(within).toNanos();
    String caller = request.caller();
    this.ids = List.of(header.text(), header.quoted(), header.of(caller));
    this.hasCaller = !caller.isEmpty();
    this.ofContent = RequestId.fingerprintOf(request.idContent());
    if (hasCaller) {
      String id = ids.get(WITH_CALLER);
      this.own = List.of(Fingerprints.ofCaller(hash(id), hash(ofContent + " " + id)), ofContent);
    } else { // Other credentials may be those of another caller, or renewed ones of the same.
      this.own =
          identities.stream()
              .distinct()
              .map(text -> text.isEmpty() ? ofContent : hash(ofContent + " " + text))
              .toList();
    }
  }

  private static long hash(String text) {
    return RequestId.fingerprintOf(text.getBytes(UTF_8));
  }

  CompletionStage<ProposalResult<R>> once() {
    if (!header.isQuoted()) {
      return propose(TEXT);
    } else if (header.text().startsWith("\"")) { // Such a text cannot be sent without quotes.
      return propose(QUOTED);
    }
    return hold(TEXT, Fingerprints.RESERVED, kind -> propose(kind == MISMATCH ? TEXT : QUOTED));
  }

  /** Release 0.8.0 gives a repeatable write no id, so this needs none of the three. */
  CompletionStage<ProposalResult<R>> onceAs(String part) {
    return proposeWithCaller(part + "\n\n" + ids.get(WITH_CALLER));
  }

  private CompletionStage<ProposalResult<R>> proposeWithCaller(String id) {
    return hasCaller ? propose(id, ofContent) : proposeFrom(id, 0);
  }

  /** Tries the own fingerprints from a place on, until one fits. */
  private CompletionStage<ProposalResult<R>> proposeFrom(String id, int first) {
    return ifReused(propose(id, own.get(first)), reused -> proposeAfter(id, first, reused));
  }

  private CompletionStage<ProposalResult<R>> proposeAfter(
      String id, int refused, RequestIdReusedException reused) {
    return refused + 1 < own.size() ? proposeFrom(id, refused + 1) : failedFuture(reused);
  }

  private CompletionStage<ProposalResult<R>> propose(int place) {
    if (place == WITH_CALLER) {
      return proposeWithCaller(ids.get(place));
    }
    return ifReused(
        propose(ids.get(place), own.getFirst()), reused -> afterMismatch(place, reused));
  }

  private CompletionStage<ProposalResult<R>> ifReused(
      CompletionStage<ProposalResult<R>> attempt,
      Function<RequestIdReusedException, CompletionStage<ProposalResult<R>>> next) {
    return attempt.exceptionallyCompose(
        failure ->
            (failure instanceof CompletionException ? failure.getCause() : failure)
                    instanceof RequestIdReusedException reused
                ? next.apply(reused)
                : failedFuture(failure));
  }

  private CompletionStage<ProposalResult<R>> afterMismatch(
      int place, RequestIdReusedException reused) {
    long holder = reused.holder;
    boolean isOfAnother = hasCaller && Fingerprints.haveOtherCallers(own.getFirst(), holder);
    if (holder == Fingerprints.RESERVED || (isOfAnother && holder != ofContent)) {
      // If the id has just expired, a concurrent copy may take it, so this copy begins again.
      return hold(place, holder, kind -> kind == DONE ? propose(place + 1) : once());
    }
    return proposeAfter(ids.get(place), 0, reused);
  }

  private CompletionStage<ProposalResult<R>> propose(String id, long fingerprint) {
    var open = new RequestId(id, fingerprint);
    RequestId whole = header.end().map(open::until).orElse(open);
    return inTime(left -> client.proposeOnce(key, command, whole, left));
  }

  private CompletionStage<ProposalResult<R>> hold(
      int place,
      long fingerprint,
      Function<Outcome.Kind, CompletionStage<ProposalResult<R>>> next) {
    var id = new RequestId(ids.get(place), fingerprint);
    return inTime(left -> client.hosted().hold(key, id, left))
        .thenCompose(
            outcome -> {
              if (outcome instanceof ProposalResult.Committed<Outcome.Kind> held) {
                return next.apply(held.result());
              }
              return completedFuture(
                  outcome instanceof ProposalResult.Unknown<Outcome.Kind> unknown
                      ? new ProposalResult.Unknown<>(unknown.reason())
                      : ((ProposalResult.Rejected<Outcome.Kind>) outcome).asProposalResult());
            });
  }

  private <T> CompletionStage<ProposalResult<T>> inTime(
      Function<Duration, CompletionStage<ProposalResult<T>>> step) {
    long left = end - client.hosted().process().nanoTime();
    return left > 0
        ? step.apply(Duration.ofNanos(left))
        : completedFuture(ProposalResult.Rejected.of(RejectCause.OVERLOADED, Duration.ZERO));
  }
}
