package org.raftactors.cluster.internal.client.projection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowedCommand;

/**
 * Notices a projection whose commits write to the logs that it follows, so that each commit causes
 * the next. A busy projection never rests either, so only two signs of a cause count:
 *
 * <ul>
 *   <li>A command contains one of the offsets that the runner has stored last.
 *   <li>A long chain of commits has handled only what the chain itself has proposed. A handler that
 *       answers the commands of others with a few commands of its own makes short chains.
 * </ul>
 *
 * <p>Thread-safe, because the answers to proposals arrive on any thread. Nothing is durable.
 */
final class Feedback {

  private static final int LONG_CHAIN = 100;
  private static final int MOST_WRITES = 4_096;
  private static final int MOST_OFFSETS = 32;

  /** This is more than the offset of 10,000 partitions needs. */
  private static final int LARGEST_SEARCHED = 256 << 10;

  private static final long REPORTED_AFTER = Duration.ofSeconds(5).toNanos();
  private static final long FORGOTTEN_AFTER = Duration.ofSeconds(30).toNanos();

  private record Place(PartitionId partition, long index) {
    static Place of(Token token) {
      return new Place(token.partition(), token.index());
    }
  }

  /** A commit, with the length of the shortest chain of commits that leads to it. */
  private static final class Commit {
    int chain;
  }

  private final LongSupplier nanos;

  /** The entries that commits have proposed, until they are handled. The oldest is first. */
  private final Map<Place, Commit> writers = new LinkedHashMap<>();

  private final Deque<String> offsets = new ArrayDeque<>();
  private Commit last = new Commit();
  private List<Place> handledByLast = List.of();
  private boolean hasSigns;
  private long firstSign;
  private long lastSign;

  Feedback(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Notes that a commit begins.
   *
   * @param stored the offset that the commit replaces
   * @return takes the tokens of the commit's proposals
   */
  synchronized Consumer<Token> begin(List<Committed<FollowedCommand>> entries, String stored) {
    // An entry can arrive before the answer to its proposal, so each commit is judged late.
    last.chain = handledByLast.stream().mapToInt(this::chainTo).min().orElse(0);
    if (!stored.isEmpty()) {
      offsets.addFirst(stored);
    }
    if (offsets.size() > MOST_OFFSETS) {
      offsets.removeLast();
    }
    if (last.chain >= LONG_CHAIN || quote(entries, stored)) {
      long now = nanos.getAsLong();
      firstSign = hasRecentSign() ? firstSign : now;
      lastSign = now;
      hasSigns = true;
    }
    Commit commit = new Commit();
    last = commit;
    handledByLast = entries.stream().map(entry -> Place.of(entry.token())).toList();
    return token -> wrote(commit, token);
  }

  private int chainTo(Place entry) {
    Commit writer = writers.remove(entry);
    return writer == null ? 0 : Math.min(LONG_CHAIN, writer.chain + 1);
  }

  private synchronized void wrote(Commit commit, Token token) {
    writers.put(Place.of(token), commit);
    if (writers.size() > MOST_WRITES) {
      writers.remove(writers.keySet().iterator().next());
    }
  }

  private boolean quote(List<Committed<FollowedCommand>> entries, String offset) {
    String version = offset.substring(0, offset.indexOf(' ') + 1);
    return !offset.isEmpty()
        && entries.stream()
            .flatMap(entry -> entry.commands().stream())
            .map(FollowedCommand::bytes)
            .filter(bytes -> bytes.length <= LARGEST_SEARCHED)
            .map(bytes -> new String(bytes, ISO_8859_1))
            .filter(text -> text.contains(version)) // This spares most commands the other searches.
            .anyMatch(text -> offsets.stream().anyMatch(text::contains));
  }

  private boolean hasRecentSign() {
    return hasSigns && nanos.getAsLong() - lastSign < FORGOTTEN_AFTER;
  }

  synchronized boolean isLasting() {
    return hasRecentSign() && lastSign - firstSign >= REPORTED_AFTER;
  }
}
