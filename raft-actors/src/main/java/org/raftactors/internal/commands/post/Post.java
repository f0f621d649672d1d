package org.raftactors.internal.commands.post;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.ReplicaContext;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.memory.HeapShare;

/** The letters and marks that a state machine stores. Called on the state machine's thread. */
public interface Post {

  /** The verdict on a packet that has been applied. */
  int DONE = -1;

  /**
   * The verdict on a packet that does not fit the marks or the keys of its partition. The verdict
   * {@code MISFIT - n} says that a delivery had no effect, because only n commands fit into its
   * time.
   */
  int MISFIT = -2;

  /**
   * The context through which a state machine offers its post and its recorder, also from within a
   * wrapper.
   */
  interface Context extends ReplicaContext {
    /** Returns the codec of the application's commands. */
    Codec<?> commands();

    /** Returns the key of a command, if the codecs name keys. */
    @SuppressWarnings("unchecked") // The key function throws at a command of another type.
    default Optional<String> keyOf(Object command) {
      return KeyedCodec.keyOf((Codec<Object>) commands(), command);
    }

    /** Returns the key of a query, if the codecs name keys. */
    default Optional<String> keyOfQuery(Object query) {
      return Optional.empty();
    }

    /** Tells whether a leader may record the formats of the newest level. Asked often. */
    default boolean mayWriteNewestFormats() {
      return false;
    }

    /** Notes the post and the recorder of the instance that is being created. */
    void attach(Post post, Recorder recorder);
  }

  /**
   * The letters that wait to be settled.
   *
   * @param oldestMillis the log time of the oldest letter; {@link Long#MAX_VALUE} without letters
   */
  record Backlog(long messages, long stalledPairs, long oldestMillis) {
    public static final Backlog NONE = new Backlog(0, 0, Long.MAX_VALUE);

    /** Returns how long the oldest letter has waited, or 0. */
    public long ageMillis(long now) {
      return now - Math.min(now, oldestMillis);
    }
  }

  /** Some letters, and the letter after which their scan continues; null at its end. */
  record Page(List<Letter> letters, @Nullable Letter last) {}

  /**
   * A stalled pair.
   *
   * @param letter the first letter that is held back, or only a mark with the hash 0 for a hold
   * @param commandClass the name of the class of its command; empty if that cannot be decoded
   * @param waiting the number of letters that are held back
   */
  record Stall(Letter letter, String commandClass, long waiting) {
    boolean isHold() {
      return letter.hash() == 0;
    }
  }

  /** The key of a scheduled command that is due and not yet sent, and the log time since when. */
  record Overdue(String key, long sinceMillis) {
    Forwarding.Pair pairIn(long partition) {
      return new Forwarding.Pair(partition, key, key);
    }
  }

  /** A scheduled command whose time has come. */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Due(String name, byte[] command) {}

  /** What a leader knows about the times of the scheduled commands. */
  interface Schedule {
    /** Returns the log time for the next call of {@link #findDue}, or {@link Long#MAX_VALUE}. */
    long nextMillis();

    /** Finds the pairs for one {@link Packet.Kind#DUE} in a short time, and may find none yet. */
    List<Letter> findDue(long now, HeapShare memory);

    /**
     * Reads each key's first due command, and those after it that fit into the key's part of a
     * packet. It leaves keys out once the commands are far heavier than {@link #findDue} allows.
     */
    Map<String, List<Due>> dueOf(List<String> keys, long now);

    /**
     * Returns the command that {@link #findDue} has seen waiting longest, or null if none waits.
     */
    @Nullable Overdue overdue();

    /** Gives the memory back. The next search begins anew. */
    void forget();
  }

  Schedule timetable();

  /** Returns the scheduled commands and the waiting letters. */
  StoredCommands stored();

  /** Returns the pending calls to other systems. */
  StoredCalls calls();

  /** Notes an entry that nobody could retry. Its commands may send however many letters wait. */
  void withoutCaller(long index);

  /** Sets who admits the letters that the commands of callers send on a draft, unless stalled. */
  void watchCallers(Predicate<Letter> admits);

  /** Tells that listener of a message which was expected to need no letter. */
  void missedDirectPath(Letter ofCaller);

  /** Tells whether a command may be applied. Changes nothing. */
  boolean admits(ApplyContext context, Packet command);

  /** Applies a command that was admitted. The application has applied a delivery before. */
  void apply(ApplyContext context, Packet command);

  /**
   * Applies an admitted {@link Packet.Kind#DUE} or {@link Packet.Kind#OUTCOME} before its direct
   * messages. Their scheduled commands and calls end without letters, and a key that has such a
   * message sends no other due command.
   */
  void apply(ApplyContext context, Packet command, List<Verdict.Direct> direct);

  /**
   * Returns the waiting letters of a pair that its target lacks, in their order. The partition must
   * own both keys. Call it only between entries.
   *
   * @return null if they exceed the weight, or if the pair is stalled or its marks do not fit
   */
  @Nullable List<Letter> undelivered(Letter pair, long weight);

  /**
   * Tells whether each mark that a step of forgetting names is stored exactly so. A leader may
   * record a step only in this case, because its replicas then do not read these marks.
   */
  boolean hasMarksOf(Packet step);

  /** Answers a query. */
  List<Letter> query(Packet query);

  /** Finds letters to some keys that are not stalled, in a short time and in the pairs' order. */
  Page scan(KeyRange targets, @Nullable Letter after, int limit, long weight);

  /** Lists the stalled pairs after a pair, in the pairs' order. Only their end gives none. */
  List<Stall> stalls(@Nullable Letter after, int limit, long weight);

  /** Returns marks of the letters that other letters have caused since {@link #takeDue}. */
  List<Letter> forwarded();

  /**
   * Hands over the letters that became due since the last call; null if only a scan finds all. A
   * {@link Letter#none} stands for all waiting letters of a long pair whose stall has ended.
   */
  @Nullable List<Letter> takeDue();

  /**
   * Returns null as long as the state has had neither a letter nor a call. Until it {@link
   * #isCounted}, the figures may be too low, but there is at least one message.
   */
  @Nullable Backlog backlog();

  /**
   * Tells whether all letters and calls are counted, which takes time after a start, a split or a
   * merge.
   */
  boolean isCounted();

  /** Counts further letters or calls in a short time. Call it only between entries. */
  void countMore();

  /** Tells whether the state machine records, as {@link Recorder#records} does. */
  boolean records();

  /**
   * Applies the packet of an entry as a whole, or not at all.
   *
   * @param commands gives the command at a place of the entry to the state machine
   * @return {@link #DONE}, {@link #MISFIT}, or the place of the command that was refused
   */
  static int take(@Nullable Post post, ApplyContext context, Packet packet, IntConsumer commands) {
    if (post == null || !post.admits(context, packet)) {
      return MISFIT;
    }
    post.withoutCaller(context.index());
    for (int i = 0; packet.kind() == Packet.Kind.DELIVER && i < packet.letters().size(); i++) {
      try {
        commands.accept(i);
      } catch (KeyNotOwnedException | Declined e) {
        return i; // The state machine has undone the whole entry.
      }
    }
    post.apply(context, packet);
    return DONE;
  }

  /** Encodes the answer to a packet. One more byte marks a delivery that was too slow. */
  static byte[] answer(int verdictOrPlace, boolean tooSlow) {
    return ByteBuffer.allocate(Integer.BYTES + (tooSlow ? 1 : 0)).putInt(verdictOrPlace).array();
  }

  /** Decodes an {@link #answer}. */
  static int verdictOf(byte[] answer) {
    int number = ByteBuffer.wrap(answer).getInt();
    return answer.length > Integer.BYTES ? MISFIT - number : number;
  }
}
