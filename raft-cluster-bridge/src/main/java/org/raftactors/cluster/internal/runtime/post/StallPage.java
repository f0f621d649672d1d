package org.raftactors.cluster.internal.runtime.post;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.raftactors.cluster.internal.runtime.post.Pairs.inTurn;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * Counts all stalled pairs, and keeps one page of them. Pages divide the pairs by a hash of their
 * keys, so a page's token outlasts repairs, splits and merges. Belongs to one call, whose steps run
 * one after the other.
 */
final class StallPage {

  /** Each pair needs two reads of its own, so large pages are described in parallel parts. */
  private static final int MOST_PARTS = 16;

  private static final int LEAST_IN_A_PART = 64;

  /** The pairs that are described together. */
  private record Source(Pairs pairs, Function<byte[], String> commands, boolean held) {}

  /** A stall, or else a suspect of the audit. */
  private record Found(long order, Source source, Letter mark, boolean isStall) {}

  private final long after;
  private final int limit;
  private final Predicate<Boolean> wantsHeld;
  private final TreeMap<Long, List<Found>> byHash = new TreeMap<>();
  private int kept;
  private long total;
  private boolean hasMore;

  /**
   * Checks the arguments of a caller.
   *
   * @param wantsHeld is asked with true whether held pairs count, and with false for the others
   */
  StallPage(String token, int limit, Predicate<Boolean> wantsHeld) {
    if (!token.matches("|[0-9a-f]{8}")) {
      throw new IllegalArgumentException(
          "the page is '" + token + "', but must be empty or the 'next' of an earlier page");
    } else if (limit < 1 || limit > StalledPairPage.MAX_PAIRS) {
      throw new IllegalArgumentException(
          "the limit is " + limit + ", but must be from 1 to " + StalledPairPage.MAX_PAIRS);
    }
    this.after = token.isEmpty() ? -1 : Long.parseLong(token, 16);
    this.limit = limit;
    this.wantsHeld = wantsHeld;
  }

  /** Reads the stalls of an application, and adds those of its suspects that have not stalled. */
  CompletionStage<?> read(
      Pairs pairs,
      List<MappedPartition> partitions,
      List<Letter> suspects,
      Function<byte[], String> commands) {
    Map<List<String>, Letter> unstalled = new LinkedHashMap<>();
    suspects.forEach(each -> unstalled.put(each.pair(), each));
    Source source = new Source(pairs, commands, false);
    return inTurn(partitions, each -> read(source, each, List.of(), unstalled))
        .thenRun(() -> unstalled.values().forEach(each -> add(source, each, false)));
  }

  private CompletionStage<Boolean> read(
      Source source,
      MappedPartition partition,
      List<Letter> last,
      Map<List<String>, Letter> unstalled) {
    NodeCarrier carrier = source.pairs.carrier();
    return carrier
        .read(
            carrier.routes().map().partition(partition.id()),
            new Packet(Packet.Kind.LIST_STALLED, last))
        .thenCompose(
            stalls -> {
              for (Letter stall : stalls) {
                boolean isHold = stall.hash() == 0;
                add(new Source(source.pairs, source.commands, isHold), stall, true);
                if (!isHold) {
                  unstalled.remove(stall.pair());
                }
              }
              return stalls.isEmpty()
                  ? completedStage(true)
                  : read(source, partition, List.of(stalls.get(stalls.size() - 1)), unstalled);
            });
  }

  /** Pairs with one hash stay on one page. */
  private void add(Source source, Letter mark, boolean isStall) {
    if (!wantsHeld.test(source.held)) {
      return;
    }
    total++;
    long hash = Integer.toUnsignedLong(mark.from().hashCode() * 0x9e3779b1 + mark.to().hashCode());
    if (hash > after) {
      byHash
          .computeIfAbsent(hash, any -> new ArrayList<>(1))
          .add(new Found(total, source, mark, isStall));
      kept++;
      if (kept - byHash.lastEntry().getValue().size() >= limit) {
        kept -= byHash.pollLastEntry().getValue().size();
        hasMore = true;
      }
    }
  }

  /** Reads the numbers of the kept pairs, in the order in which they were found. */
  CompletionStage<StalledPairPage> describe() {
    Map<Source, List<Found>> bySource =
        byHash.values().stream()
            .flatMap(List::stream)
            .sorted(Comparator.comparingLong(Found::order))
            .collect(groupingBy(Found::source, LinkedHashMap::new, toList()));
    List<StalledPair> pairs = new ArrayList<>();
    List<StalledPair> held = new ArrayList<>();
    Optional<String> next =
        hasMore
            ? Optional.of(HexFormat.of().toHexDigits(byHash.lastKey().intValue()))
            : Optional.empty();
    return inTurn(
            bySource.entrySet(),
            each ->
                describe(each.getKey(), each.getValue())
                    .thenAccept((each.getKey().held ? held : pairs)::addAll))
        .thenApply(
            done -> {
              int repaired = kept - pairs.size() - held.size();
              return new StalledPairPage(
                  List.copyOf(pairs), List.copyOf(held), total - repaired, next);
            });
  }

  private static CompletionStage<List<StalledPair>> describe(Source source, List<Found> found) {
    int size = Math.max(LEAST_IN_A_PART, 1 + found.size() / MOST_PARTS);
    CompletionStage<List<StalledPair>> all = completedStage(List.of());
    for (int first = 0; first < found.size(); first += size) {
      List<Found> part = found.subList(first, Math.min(found.size(), first + size));
      all =
          all.thenCombine(
              source.pairs.describe(marksOf(part, true), marksOf(part, false), source.commands),
              (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }
    return all;
  }

  private static List<Letter> marksOf(List<Found> found, boolean ofStalls) {
    return found.stream().filter(each -> each.isStall == ofStalls).map(Found::mark).toList();
  }
}
