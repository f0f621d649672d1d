package org.raftactors.internal.network.remoting;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.DivertedRef;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.slf4j.LoggerFactory;
import scala.util.Try;

/**
 * Sends messages that exceed a frame of remoting in parts, and joins them. Larger frames would cost
 * idle memory, since each of remoting's buffers has their size. One for an actor system;
 * thread-safe. Nothing is durable: a message arrives whole, at most once, or not at all.
 *
 * <p>Parts for a replica go to the replica itself, so that later messages do not overtake them.
 * Parts of an answer go to an actor of the asker's system, since an ask takes only one message.
 *
 * <p>All large results that a node is sending have one share of the {@link MemoryPlan}. Beyond
 * that, writes end with {@code RESULT_LOST}. The results of reads may take only a quarter of this
 * memory, and the client retries a read that finds no room.
 *
 * <p>Results of writes that fit one frame have another share while they wait for the network, and
 * so have such answers to reads. One client process gets half of each. Beyond that, a plain write
 * ends with {@code RESULT_LOST}. A request with an id or in a session is sent again, and gets its
 * result if the partition has kept it.
 */
public final class LargeMessages implements Extension {

  private static final class Id extends ExtensionId<LargeMessages> {
    @Override
    public LargeMessages createExtension(ActorSystem<?> system) {
      return new LargeMessages(system);
    }
  }

  private static final Id ID = new Id();
  private static final String RECEIVER = "raft-large-answers";
  private static final String ARTERY = "pekko.remote.artery.";
  private static final int PART_FOR_READS = 4;

  /** Fits Pekko's default frame, which the other side may have. */
  private static final StepBound MAX_PART_BYTES =
      new StepBound("bytes in a part of a message", 248 << 10, 1024);

  /** The largest payload with the fields that a page of the log or an outcome puts around it. */
  private static final int MAX_WRAPPED_BYTES =
      PayloadLimit.MAX_BYTES + MessagePart.ENVELOPE_BYTES / 2;

  /** Remoting's own bound of 3,072 messages in a queue is enough for smaller answers. */
  private static final int COUNTED_FROM_BYTES = 4 << 10;

  /** The mean number of bytes of counted answers for each question whether they have arrived. */
  private static final StepBound SAMPLE_BYTES =
      new StepBound("bytes in a sample of answers", 256 << 10, 1);

  /** Time after which a message counts as lost, and its memory as free. */
  static final Duration LOST_AFTER = Duration.ofSeconds(20);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(LargeMessages.class));
  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private final ConnectionWatch connections;
  private final long frameRoom;
  private final long largeFrameRoom;
  private final Reassembly arriving;
  private final QueuedAnswers queuedReads;
  private final QueuedAnswers queuedResults;
  private final QueuedAnswers queuedRequests;
  private final HeapShare leaving;

  private LargeMessages(ActorSystem<?> system) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.connections = ConnectionWatch.get(system);
    this.leaving = MemoryPlan.share(system, HeapUse.LARGE_RESULTS);
    this.arriving = new Reassembly(MemoryPlan.share(system, HeapUse.ARRIVING_PARTS));
    this.queuedReads = new QueuedAnswers(MemoryPlan.share(system, HeapUse.QUEUED_READS));
    this.queuedResults = new QueuedAnswers(MemoryPlan.share(system, HeapUse.QUEUED_RESULTS));
    this.queuedRequests = new QueuedAnswers(MemoryPlan.share(system, HeapUse.RELAYED_REQUESTS));
    Config config = system.settings().config();
    boolean remoting = system.address().hasGlobalScope();
    this.frameRoom = remoting ? room(config, "maximum-frame-size") : Long.MAX_VALUE;
    this.largeFrameRoom =
        remoting && !config.getStringList(ARTERY + "large-message-destinations").isEmpty()
            ? room(config, "maximum-large-frame-size")
            : frameRoom;
    if (remoting) {
      system.systemActorOf(
          Behaviors.<MessagePart>receiveMessage(
              part -> {
                deliver(part);
                return Behaviors.same();
              }),
          RECEIVER,
          OwnActors.PROPS);
    }
  }

  private static long room(Config config, String frame) {
    return config.getBytes(ARTERY + "advanced." + frame) - MessagePart.ENVELOPE_BYTES;
  }

  /**
   * Returns that of an actor system, which takes large answers from the first call on.
   *
   * @param system the actor system
   * @return always the same
   */
  public static LargeMessages get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** {@return the size of the largest result that can reach another actor system} */
  public long maxResultBytes() {
    return Math.max(PayloadLimit.MAX_BYTES, Math.max(frameRoom, largeFrameRoom));
  }

  /**
   * Tells whether a payload of this size is too much for one frame of remoting.
   *
   * @param payloadBytes size of the command, query or result
   * @return false without remoting
   */
  public boolean exceedsFrame(long payloadBytes) {
    return payloadBytes > frameRoom;
  }

  /**
   * Tells whether a message with a payload of this size goes to an actor in parts.
   *
   * @param to the receiver
   * @param payloadBytes size of the command, query or result
   * @return false within an actor system
   */
  public boolean needsParts(ActorRef<?> to, long payloadBytes) {
    return exceedsFrame(payloadBytes)
        && payloadBytes <= MAX_WRAPPED_BYTES
        && to.path().address().hasGlobalScope();
  }

  /**
   * Prepares a message for a replica: if it needs parts, sends all but the last.
   *
   * @param replica the receiver
   * @param message for it
   * @param payloadBytes size of the command, query or result
   * @return the message or its last part, which the caller sends next, by a tell or an ask
   */
  public RaftPartition.Command fit(
      ActorRef<RaftPartition.Command> replica, RaftPartition.Command message, long payloadBytes) {
    if (needsParts(replica, payloadBytes)) {
      return sendAllButLast(replica.narrow(), message, null);
    }
    connections.sends(replica, payloadBytes);
    return message;
  }

  /**
   * Passes on the request of another process, whose own bounds end at this process. Returns false,
   * and sends nothing, if too many such requests wait for the network.
   */
  boolean offerRequest(
      ActorRef<RaftPartition.Command> replica, RaftPartition.Command request, long payloadBytes) {
    if (payloadBytes < COUNTED_FROM_BYTES) {
      replica.tell(request);
      return true;
    } else if (!queuedRequests.hasRoom(replica.path().address())) {
      return false;
    }
    replica.tell(fit(replica, request, payloadBytes));
    countUntilArrival(replica, payloadBytes, queuedRequests);
    return true;
  }

  /**
   * Takes a part that a replica has got.
   *
   * @param part the next one of its message
   * @return the whole message with its last part, else null
   */
  public RaftPartition.@Nullable Command join(MessagePart part) {
    return whole(part) instanceof RaftPartition.Command command ? command : null;
  }

  /**
   * Sends the outcome of a command. Later answers may overtake a large one.
   *
   * @param <T> answers
   * @param to the asker
   * @param answer the message
   * @param payloadBytes size of its result
   * @param lost sent instead if the other side takes no parts, or too much is on its way
   */
  public <T> void answerCommand(ActorRef<T> to, T answer, long payloadBytes, T lost) {
    if (!answer(to, answer, payloadBytes, lost, 1)) {
      log.warn(
          "a result of {} bytes for {} is lost: too many large ones are on their way",
          payloadBytes,
          to.path().address());
      to.tell(lost);
    }
  }

  /**
   * Sends the answer to a read. Reads can be repeated, so they leave most of the room to commands.
   *
   * @param <T> answers
   * @param to the asker
   * @param answer the message
   * @param payloadBytes size of its result
   * @param tooLarge sent instead if the other side takes no parts
   * @param busy sent instead if too much is on its way
   */
  public <T> void answerRead(ActorRef<T> to, T answer, long payloadBytes, T tooLarge, T busy) {
    boolean isSent =
        isCounted(to, payloadBytes)
            ? answerInAFrame(to, answer, payloadBytes, queuedReads)
            : answer(to, answer, payloadBytes, tooLarge, PART_FOR_READS);
    if (!isSent) {
      to.tell(busy);
    }
  }

  /**
   * Sends outcomes of commands that fit a frame, unless too many results wait for the network.
   *
   * @param <T> answers
   * @param to the asker
   * @param answer the message
   * @param payloadBytes size of its results
   * @return false if nothing was sent
   */
  public <T> boolean offerResults(ActorRef<T> to, T answer, long payloadBytes) {
    if (!isCounted(to, payloadBytes)) {
      to.tell(answer);
    } else if (!answerInAFrame(to, answer, payloadBytes, queuedResults)) {
      log.warn(
          "results of {} bytes are not sent to {}: the results that wait for the network have"
              + " used up their share of the heap",
          payloadBytes,
          to.path().address());
      return false;
    }
    return true;
  }

  private boolean isCounted(ActorRef<?> to, long payloadBytes) {
    return payloadBytes >= COUNTED_FROM_BYTES
        && !exceedsFrame(payloadBytes)
        && to.path().address().hasGlobalScope();
  }

  private <T> boolean answerInAFrame(ActorRef<T> to, T answer, long bytes, QueuedAnswers queued) {
    Address asker = to.path().address();
    if (!queued.hasRoom(asker)) {
      return false;
    }
    connections.sends(to, bytes);
    to.tell(answer);
    countUntilArrival(to, bytes, queued);
    return true;
  }

  /** A question after each message would cost too much, so a random sample stands for all. */
  private void countUntilArrival(ActorRef<?> to, long bytes, QueuedAnswers queued) {
    if (process.random().nextInt(SAMPLE_BYTES.get()) < bytes) {
      Address other = to.path().address();
      long counted = Math.max(bytes, SAMPLE_BYTES.get());
      queued.add(other, counted);
      var unused = receiverAt(other).whenComplete((any, failure) -> queued.remove(other, counted));
    }
  }

  /**
   * Tells whether a large answer to a read would be sent now.
   *
   * @param payloadBytes size of its result
   * @return false if too much is on its way
   */
  public boolean hasRoomForRead(long payloadBytes) {
    return fits(leaving.used(), payloadBytes, leaving.limit() / PART_FOR_READS);
  }

  /** One answer alone always has room. */
  private static boolean fits(long leaving, long bytes, long room) {
    return leaving == 0 || leaving + bytes <= room;
  }

  /** Returns false if nothing is sent for want of room. */
  private <T> boolean answer(ActorRef<T> to, T answer, long bytes, T tooLarge, int partOfShare) {
    if (!needsParts(to, bytes)) {
      to.tell(answer);
      return true;
    }
    long before = leaving.add(bytes) - bytes;
    if (!fits(before, bytes, leaving.limit() / partOfShare)) {
      leaving.add(-bytes);
      return false;
    }
    var unused =
        receiverBeside(to)
            .thenComposeAsync(
                receiver -> {
                  if (receiver.isPresent()) {
                    // A request that came by a link has a stand-in for its asker, which cannot be
                    // serialized.
                    ActorRef<Object> asker =
                        ActorRefResolver.get(system)
                            .resolveActorRef(to.path().toSerializationFormat());
                    receiver.get().tell(sendAllButLast(receiver.get(), answer, asker));
                    return receiverBeside(to); // answers once it has taken all parts
                  }
                  if (bytes <= largeFrameRoom) {
                    to.tell(answer); // perhaps one of the large-message-destinations
                  } else {
                    log.warn(
                        "an answer of {} bytes exceeds a frame of remoting, and {} takes no parts:"
                            + " it runs neither a node nor a replica",
                        bytes,
                        to.path().address());
                    to.tell(tooLarge);
                  }
                  return CompletableFuture.completedFuture(receiver);
                },
                OwnActors.executor(system))
            .whenCompleteAsync(
                (receiver, failure) -> {
                  leaving.add(-bytes);
                  if (failure != null) {
                    log.warn(
                        "an answer of {} bytes may not have reached {}: {}",
                        bytes,
                        to.path().address(),
                        failure.toString());
                  }
                },
                OwnActors.executor(system));
    return true;
  }

  /**
   * Asks another actor system whether all that was sent to it so far has left the link.
   *
   * @param other its address
   * @return completes with the answer, and fails without one
   */
  public CompletionStage<?> whenArrivedAt(Address other) {
    return receiverAt(other);
  }

  private CompletionStage<Optional<ActorRef<MessagePart>>> receiverBeside(ActorRef<?> asker) {
    return receiverAt(asker.path().address());
  }

  private CompletionStage<Optional<ActorRef<MessagePart>>> receiverAt(Address other) {
    String path = other + "/system/" + RECEIVER;
    return Stages.plain(
            Patterns.ask(
                Adapter.toClassic(system).actorSelection(path), new Identify(RECEIVER), LOST_AFTER))
        .thenApplyAsync(
            identity -> ((ActorIdentity) identity).getActorRef().map(Adapter::toTyped),
            OwnActors.executor(system));
  }

  private MessagePart sendAllButLast(
      ActorRef<MessagePart> way, Object message, @Nullable ActorRef<Object> recipient) {
    Serialization serialization = SerializationExtension.get(system);
    Serializer serializer = serialization.findSerializerFor(message);
    String manifest = Serializers.manifestFor(serializer, message);
    byte[] whole = serialization.serialize(message).get();
    long id = process.randomUuid().getLeastSignificantBits();
    int size = (int) Math.min(frameRoom, MAX_PART_BYTES.get());
    BooleanSupplier isWanted =
        message instanceof ProposeExactlyOnce hosted
                && hosted.replyTo() instanceof DivertedRef<?> client
            ? client.waits()
            : MessagePart.ALWAYS;
    for (int offset = 0; ; offset += size) {
      int end = Math.min(whole.length, offset + size);
      byte[] bytes = Arrays.copyOfRange(whole, offset, end);
      MessagePart part =
          new MessagePart(
              id,
              serializer.identifier(),
              manifest,
              recipient,
              whole.length,
              offset,
              bytes,
              isWanted);
      connections.sends(way, bytes.length);
      if (end == whole.length) {
        return part;
      }
      way.tell(part);
    }
  }

  private void deliver(MessagePart part) {
    Object answer = whole(part);
    ActorRef<Object> recipient = part.recipient();
    if (answer != null && recipient != null) {
      recipient.tell(answer);
    }
  }

  private @Nullable Object whole(MessagePart part) {
    long id = part.id();
    // A message is lost when no further part follows, however long all its parts take together.
    int filled = part.offset() + part.bytes().length;
    if (filled < part.total()) {
      system
          .scheduler()
          .scheduleOnce(
              LOST_AFTER, () -> arriving.forgetIfStillAt(id, filled), OwnActors.executor(system));
    }
    byte[] bytes = arriving.add(part);
    if (bytes == null) {
      return null;
    }
    Try<Object> message =
        SerializationExtension.get(system).deserialize(bytes, part.serializer(), part.manifest());
    if (message.isFailure()) { // lost, as it is if remoting cannot read a message
      log.error(
          "a message of {} bytes cannot be read",
          bytes.length,
          LogText.redact(message.failed().get()));
      return null;
    }
    return message.get();
  }
}
