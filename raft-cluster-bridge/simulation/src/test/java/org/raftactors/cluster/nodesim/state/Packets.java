package org.raftactors.cluster.nodesim.state;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.Change;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * Counts direct messages, rare deliveries and the steps of suspensions when they first reach a
 * disk. It judges nothing.
 */
public final class Packets {

  public static final String DIVIDED = "recording: delivery divided";
  public static final String TWICE_IN_A_ROUND = "recording: second delivery of a pair in a round";

  public static final String BEGUN_AGAIN = "forgetting: pair begun again";
  public static final String LASTING_BEGUN_AGAIN = "forgetting: lasting pair begun again";

  public static final String DIRECT = "recording: direct ";

  private record Place(String cluster, String partition, long term, long index) {}

  private final World world;
  private final Map<List<String>, Long> firstLetters = new HashMap<>();
  private final Set<Place> seen = new HashSet<>();

  /** The pairs that each round has delivered, by the place of the round's first entry. */
  private final Map<Place, Set<List<String>>> delivered = new HashMap<>();

  private Packets(World world) {
    this.world = world;
  }

  /** Watches the machines that are added to a site from now on. */
  public static void countIn(Site site) {
    if (Recording.isIn(site.shape().settings())) {
      Packets counts = new Packets(site.world());
      site.onNewMachine(
          machine -> machine.device().onDurable(batch -> batch.changes().forEach(counts::durable)));
    }
  }

  private void durable(Change change) {
    String[] id = change.persistenceId().split("\\|", -1);
    if (id.length == 3
        && id[1].matches("[1-9]\\d*")
        && change instanceof Change.Appended appended) {
      appended.events().stream()
          .filter(stored -> stored.payload() != null)
          .flatMap(stored -> StoredFormats.event(stored.payload().bytes()).entries().stream())
          .forEach(entry -> count(new Place(id[0], id[1], entry.term(), entry.index()), entry));
    }
  }

  private void count(Place at, LogEntry entry) {
    boolean isNew = entry.kind() == EntryKind.HOSTED && seen.add(at);
    Packet packet = isNew ? Envelope.decode(entry.payload()).entry().body().packet() : null;
    if (isNew) {
      Recorded.directIn(entry).forEach(each -> countDirect(packet, each));
    }
    if (packet == null) {
      return;
    }
    Letter last = packet.letters().get(packet.letters().size() - 1);
    Recorded record = Recorded.of(entry);
    if (packet.kind() == Packet.Kind.SUSPEND) {
      world.count("suspension: entry " + Suspension.of(last).stage());
    } else if (packet.kind() == Packet.Kind.RESET && !last.isLive()) {
      world.count("forgetting: entry that admits an old first message");
    } else if (packet.kind() == Packet.Kind.DELIVER && record != null) {
      countDelivery(at, packet, record);
    }
  }

  private void countDirect(@Nullable Packet packet, Verdict.Direct direct) {
    String kind = packet == null ? "message" : packet.kind().toString();
    world.count(DIRECT + (direct.wasLetter() ? "letter that catches up" : kind));
  }

  private void countFirst(Place at, Letter letter) {
    Long earlier = firstLetters.put(List.of(at.cluster, letter.from(), letter.to()), letter.hash());
    if (earlier != null && earlier != letter.hash()) {
      world.count(BEGUN_AGAIN);
      if (Collections.disjoint(Bank.SHORT_LIVED, letter.pair())) {
        world.count(LASTING_BEGUN_AGAIN);
      }
    }
  }

  private void countDelivery(Place at, Packet packet, Recorded record) {
    Place round = new Place(at.cluster, at.partition, at.term, at.index - record.placeInRound());
    Set<List<String>> earlier = delivered.computeIfAbsent(round, any -> new HashSet<>());
    List<List<String>> pairs = packet.letters().stream().map(Letter::pair).toList();
    if (pairs.stream().anyMatch(earlier::contains)) {
      world.count(TWICE_IN_A_ROUND);
    } else if (record.verdict() instanceof Verdict.Done) {
      earlier.addAll(pairs);
      packet.letters().stream()
          .filter(each -> each.number() == 1)
          .forEach(each -> countFirst(at, each));
    } else if (record.verdict() instanceof Verdict.Failed failed
        && failed.failure() instanceof Failure.TooSlow) {
      world.count(DIVIDED);
    }
  }
}
