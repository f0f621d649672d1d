package org.raftactors.internal.network.remoting;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.WrongGeneration;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.pekko.DivertedRef;
import org.raftactors.internal.support.pekko.VirtualPaths;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.requests.WakeUp;
import org.raftactors.internal.support.tracing.TracedPayloads;

/**
 * Passes a client's requests on to a replica that the client does not reach, and passes the answers
 * back. The relay keeps nothing about a request, and has no mailbox. Its actor paths say where each
 * message goes:
 *
 * <ul>
 *   <li>{@code /temp/NAME/NODE/REPLICA} takes the requests for a replica on another node.
 *   <li>{@code /temp/NAME/CLIENT} takes the answers for a client, whose address it encodes.
 * </ul>
 *
 * <p>These paths are a released wire format. A relayed request has no other field that names its
 * client, so they must not change.
 *
 * <p>Each message is passed on at most once, and in order. So a relay can only lose or delay
 * messages, as the network can. The replica gets an ordinary request, and may run any release. If
 * too many bytes wait for the replica's node, the relay rejects a request instead of passing it on.
 * Waiting requests have their own share of the heap, of at most 64 MiB. The requests for one node
 * get half of that. Only requests of 4 KiB or more are rejected.
 */
public final class RequestRelay {

  /** Finds the replicas that the relay passes requests to. Called by any thread. */
  @FunctionalInterface
  public interface Targets {

    /** Returns the replica of this actor name, unless its node cannot be reached at present. */
    Optional<ActorRef<RaftPartition.Command>> find(String node, String replica);
  }

  private static final ReadResult<Object> TOO_LARGE =
      ReadResult.Rejected.of(RejectCause.ANSWER_TOO_LARGE, Duration.ZERO);
  private static final ReadResult<Object> BUSY =
      ReadResult.Rejected.of(RejectCause.LARGE_ANSWERS_BUSY, Duration.ofMillis(100));
  private static final ProposalResult<byte[]> LOST =
      new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
  private static final ProposalResult.Rejected<byte[]> NO_ROOM =
      ProposalResult.Rejected.of(RejectCause.OVERLOADED, Duration.ofMillis(100));

  /** So many rejections fit the smallest frame of remoting. */
  private static final int REJECTIONS_IN_A_MESSAGE = 256;

  private final ActorPath deadLetters;
  private final ActorRefResolver resolver;
  private final ProcessEnvironment process;
  private final LargeMessages large;
  private final VirtualPaths paths;
  private final Targets targets;

  private RequestRelay(ActorSystem<?> system, String name, Targets targets) {
    this.deadLetters = system.classicSystem().deadLetters().path();
    this.resolver = ActorRefResolver.get(system);
    this.process = ProcessEnvironment.of(system);
    this.large = LargeMessages.get(system);
    this.targets = targets;
    this.paths = new VirtualPaths(system, name, this::receive);
  }

  /** Opens a relay at {@code /temp/NAME}, which lasts as long as the actor system. */
  public static void open(ActorSystem<?> system, String name, Targets targets) {
    new RequestRelay(system, name, targets).paths.register();
  }

  private void receive(List<String> names, Object message) {
    if (names.size() == 1) {
      passBack(names.get(0), message);
    } else if (names.size() == 2) {
      Object whole = message instanceof MessagePart part ? large.join(part) : message;
      targets.find(names.get(0), names.get(1)).ifPresent(replica -> passOn(replica, whole));
    }
  }

  private void passOn(ActorRef<RaftPartition.Command> to, @Nullable Object request) {
    if (request instanceof ProposeBatch batch) {
      List<Payload> all = batch.commands();
      var passed = new ProposeBatch(batch.id(), all, back(batch.replyTo()), batch.generation());
      if (!offer(to, passed, all)) {
        reject(batch.replyTo(), all, (first, some) -> new BatchResults(batch.id(), first, some));
      }
    } else if (request instanceof ProposeExactlyOnce batch) {
      List<Payload> all = batch.requests();
      var passed = batch.answeredTo(briefly(back(batch.replyTo())));
      if (!offer(to, passed, all)) {
        reject(
            batch.replyTo(), all, (first, some) -> new ExactlyOnceResult(batch.id(), first, some));
      }
    } else if (request instanceof Read read) {
      Read passed = read.fenced(read.generation(), back(read.replyTo()).unsafeUpcast());
      if (!offer(to, passed, List.of(read.query()))) {
        read.replyTo().<Object>unsafeUpcast().tell(NO_ROOM.asReadResult());
      }
    } else if (request instanceof Describe describe) {
      to.tell(new Describe(back(describe.replyTo())));
    } else if (request instanceof WakeUp wakeUp) {
      to.tell(wakeUp);
    }
  }

  private boolean offer(
      ActorRef<RaftPartition.Command> to, RaftPartition.Command request, List<Payload> payloads) {
    // Each payload also takes a few bytes for its length and its checksum.
    long bytes = payloads.stream().mapToLong(each -> each.length() + 16L).sum();
    return large.offerRequest(to, request, bytes + TracedPayloads.bytesOfTraces(payloads));
  }

  private static void reject(
      ActorRef<?> client,
      List<Payload> commands,
      BiFunction<Integer, List<ProposalResult<byte[]>>, Object> answer) {
    for (int first = 0; first < commands.size(); first += REJECTIONS_IN_A_MESSAGE) {
      int count = Math.min(REJECTIONS_IN_A_MESSAGE, commands.size() - first);
      client.<Object>unsafeUpcast().tell(answer.apply(first, Collections.nCopies(count, NO_ROOM)));
    }
  }

  private <T> ActorRef<T> back(ActorRef<?> client) {
    byte[] address = resolver.toSerializationFormat(client).getBytes(StandardCharsets.UTF_8);
    return paths.at(List.of(Base64.getUrlEncoder().withoutPadding().encodeToString(address)));
  }

  /**
   * Gives an exactly-once request up if it waits long in the queue of remoting, because a leader of
   * release 0.8.0 would apply it after its id has expired. A client that still waits sends another
   * copy.
   */
  private <T> ActorRef<T> briefly(ActorRef<T> back) {
    long end = process.nanoTime() + LargeMessages.LOST_AFTER.toNanos();
    return new DivertedRef<>(back, back::tell, () -> process.nanoTime() - end < 0);
  }

  private void passBack(String encoded, Object answer) {
    ActorRef<Object> client = resolver.resolveActorRef(decode(encoded, deadLetters));
    if (answer instanceof BatchResults some) {
      Object lost = new BatchResults(some.batch(), some.first(), asLost(some.results()));
      if (!offerResults(client, answer, some.results(), lost)) {
        client.tell(lost);
      }
    } else if (answer instanceof ExactlyOnceResult some) {
      // An exactly-once request is sent again if its answer is missing, and then gets its kept
      // result.
      Object lost = new ExactlyOnceResult(some.batch(), some.first(), asLost(some.results()));
      var unused = offerResults(client, answer, some.results(), lost);
    } else if (answer instanceof ReadResult.Answered<?> done
        && done.result() instanceof byte[] bytes) {
      large.answerRead(client, answer, bytes.length, TOO_LARGE, BUSY);
    } else if (answer instanceof ReadResult
        || answer instanceof WrongGeneration
        || answer instanceof PartitionStatus) {
      client.tell(answer);
    }
  }

  /** An exception would restart remoting's inbound stream, so a wrong path is a dead letter. */
  private static String decode(String encoded, ActorPath otherwise) {
    try {
      return new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException noAddress) {
      return otherwise.toSerializationFormat();
    }
  }

  /**
   * Returns the path of the actor that finally gets the answers, also if a relay passes them on.
   */
  static String askerOf(ActorPath replyTo) {
    return VirtualPaths.namesOf(replyTo).size() == 1
        ? decode(replyTo.name(), replyTo)
        : replyTo.toSerializationFormat();
  }

  /** Returns false if nothing was sent. A result that exceeds a frame comes alone. */
  private boolean offerResults(
      ActorRef<Object> client, Object answer, List<ProposalResult<byte[]>> results, Object lost) {
    long bytes = 0;
    for (ProposalResult<byte[]> result : results) {
      bytes += result instanceof ProposalResult.Committed<byte[]> done ? done.result().length : 0;
    }
    if (results.size() == 1 && large.needsParts(client, bytes)) {
      large.answerCommand(client, answer, bytes, lost);
      return true;
    }
    return large.offerResults(client, answer, bytes);
  }

  private static List<ProposalResult<byte[]>> asLost(List<ProposalResult<byte[]>> results) {
    return results.stream()
        .map(result -> result instanceof ProposalResult.Committed ? LOST : result)
        .toList();
  }
}
