package org.raftactors.journal.internal.connection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.RaftClient;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;

/** Reaches the journal through a {@link RaftClient}, and keeps a recent list of its partitions. */
public final class ClientOfCluster implements JournalCluster {

  private static final long LIST_AGAIN_NANOS = Duration.ofMillis(100).toNanos();

  private final RaftClient<Command, Query, Answer> client;
  private final Supplier<List<ClusterPartition>> partitions;
  private final boolean isNamed;
  private final JournalSetup setup;
  private final RestoreNotes notes;
  private List<ClusterPartition> listed = List.of();
  private volatile List<Owner> owners = List.of();
  private volatile long listedAt;
  private volatile boolean isMisdirected;
  private volatile boolean hasReached;

  /**
   * Takes the client, and what lists the journal's partitions without waiting. The partitions of a
   * named application are listed in the order of their indexes.
   */
  public ClientOfCluster(
      RaftClient<Command, Query, Answer> client,
      Supplier<List<ClusterPartition>> partitions,
      boolean isNamed,
      JournalSetup setup) {
    this.client = client;
    this.partitions = partitions;
    this.isNamed = isNamed;
    this.setup = setup;
    this.notes = new RestoreNotes(client);
  }

  @Override
  public CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within) {
    if (!hasReached && command instanceof Command.PutState put) {
      // Only this write can come before any read, and so before a restore is known.
      return read(new Query.GetState(put.id()), ReadLevel.LINEARIZABLE, within)
          .thenCompose(
              first ->
                  first instanceof Rejection no
                      ? completedStage(no.asProposalResult())
                      : propose(command, within));
    }
    return afterNote(
        command.slice(),
        no ->
            no.isPresent()
                ? completedStage(no.get().asProposalResult())
                : client.propose(Slices.key(command.slice()), command, within));
  }

  @Override
  public CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within) {
    String key = Slices.key(query.slice());
    if (!hasReached && !isMisdirected()) {
      return client
          .read(key, query, level, within)
          .thenCompose(
              first -> {
                if (first instanceof Rejection) {
                  return completedStage(first);
                }
                hasReached = true;
                return query instanceof Query.Poll && client.restoredClusterId().isPresent()
                    ? read(query, level, within)
                    : completedStage(first);
              });
    } else if (!(query instanceof Query.Poll)) {
      return isMisdirected() ? misdirected() : client.read(key, query, level, within);
    }
    // A full disk must not stop queries.
    return afterNote(
        query.slice(),
        no ->
            no.isPresent() && no.get().reason() != RejectReason.NO_SPACE
                ? completedStage(no.get().asReadResult())
                : client.read(key, query, level, within));
  }

  private <T> CompletionStage<T> afterNote(
      int slice, Function<Optional<Rejection>, CompletionStage<T>> send) {
    if (isMisdirected()) {
      return misdirected();
    } else if (!notes.isDue(slice)) {
      return send.apply(Optional.empty());
    }
    var owner = owners().stream().filter(each -> each.slices().get(slice)).findFirst();
    // The shared attempt may have missed this slice because of a split.
    return notes
        .write(owner, slice)
        .thenCompose(no -> no.isEmpty() ? afterNote(slice, send) : send.apply(no));
  }

  @Override
  public boolean knowsRestores() {
    return notes.areKept();
  }

  @Override
  public boolean isHeld() {
    return client.isHeld();
  }

  @Override
  public List<Owner> owners() {
    if (owners.isEmpty() || setup.nanoTime() - listedAt >= LIST_AGAIN_NANOS) {
      listAgain();
    }
    return owners;
  }

  private synchronized void listAgain() {
    List<ClusterPartition> now = partitions.get();
    if (!now.equals(listed)) {
      listed = now;
      isMisdirected = !isNamed && now.stream().anyMatch(Modes::isOfNamedJournal);
      List<Owner> fresh = new ArrayList<>();
      for (int i = 0; i < now.size(); i++) {
        Predicate<String> owns = ownedBy(now, i);
        BitSet slices = new BitSet();
        IntStream.range(0, Slices.COUNT).filter(s -> owns.test(Slices.key(s))).forEach(slices::set);
        if (!slices.isEmpty()) {
          fresh.add(new Owner(now.get(i).id(), now.get(i).generation(), slices));
        }
      }
      if (!fresh.equals(owners)) {
        owners = List.copyOf(fresh);
      }
    }
    listedAt = setup.nanoTime();
  }

  // An entity reads before it writes, so the partitions are known before its first write.
  private boolean isMisdirected() {
    if (owners.isEmpty()) {
      listAgain();
    }
    return isMisdirected;
  }

  // The requests would reach the cluster's main application, which is not the journal.
  private static <T> CompletionStage<T> misdirected() {
    String text =
        "the nodes run the journal in the mode beside, but this process expects the mode alone. In"
            + " the mode client, set %s.mode-of-nodes = beside";
    return CompletableFuture.failedStage(
        new JournalException(text.formatted(JournalSettings.PATH), null));
  }

  private Predicate<String> ownedBy(List<ClusterPartition> all, int index) {
    if (isNamed) {
      KeySpace space = new KeySpace(all.size());
      return key -> space.initialPartition(space.position(key)).value() == index + 1;
    }
    return key -> all.get(index).range().filter(range -> range.contains(key)).isPresent();
  }
}
