package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Partitioned metadata: a sorted tree of paths for each tenant. The tenant is the key, so the paths
 * of one tenant can be listed in order and changed atomically, while tenants spread over
 * partitions.
 *
 * <p>A change checks every condition first, because a result that declines a command undoes
 * nothing. Versions come from a counter for each tenant, so a path that is created again never gets
 * an old version. A tenant cannot outgrow a partition, and a move between tenants needs a message.
 */
public final class Catalog implements DiskMachine<Catalog.Change, Catalog.Listing, Catalog.Result> {

  /**
   * The value of a path. Its version is the tenant's revision at the path's last change. The log
   * index would not do, because commands can share an index, and a key's new partition can have
   * lower indexes.
   */
  public record Item(String path, long version, String value) {}

  /** Sets a path, or deletes it if the value is empty. A missing path has the version 0. */
  public record Edit(String path, long expectedVersion, Optional<String> value) {
    public Edit {
      requireNonNull(path);
      requireNonNull(value);
    }
  }

  /** Makes all edits in their order if every path has its expected version, and otherwise none. */
  public record Change(String tenant, List<Edit> edits) {
    public Change {
      requireNonNull(tenant);
      edits = List.copyOf(edits);
    }
  }

  /**
   * Asks for a tenant's items in the order of their paths, beginning at the path {@code from}. The
   * answer has at most 1,000 items. For the next page, begin at the last path with the character
   * U+0000 appended. Pages show the same state if they have the same revision.
   */
  public record Listing(String tenant, String from, int limit) {}

  /** Whether a change was made, the tenant's revision afterwards, and the items of a listing. */
  public record Result(boolean changed, long revision, List<Item> items) {}

  public static final Codecs<Change, Listing, Result> CODECS =
      Codecs.of(Change.class, Listing.class, Result.class)
          .withKeys(Change::tenant, Listing::tenant);

  private static final int MOST_ITEMS_PER_PAGE = 1000;
  private static final String REVISION = "revision";
  private static final String ITEM = "item/";

  /** Makes the application, which must be the main application if its partitions are to split. */
  public static RaftApplication<Change, Listing, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Catalog()));
  }

  @Override
  public Result apply(ApplyContext context, Change change, DiskState state) {
    Rows tenant = state.of(change.tenant());
    if (!change.edits().stream().allMatch(edit -> isExpected(tenant, edit))) {
      return new Result(false, revisionOf(tenant), List.of());
    }
    long revision = revisionOf(tenant) + 1;
    tenant.put(REVISION, Long.class, revision);
    for (Edit edit : change.edits()) {
      String row = ITEM + edit.path();
      if (edit.value().isPresent()) {
        tenant.put(row, Item.class, new Item(edit.path(), revision, edit.value().get()));
      } else {
        tenant.delete(row);
      }
    }
    return new Result(true, revision, List.of());
  }

  private static boolean isExpected(Rows tenant, Edit edit) {
    long version = tenant.get(ITEM + edit.path(), Item.class).map(Item::version).orElse(0L);
    return version == edit.expectedVersion();
  }

  private static long revisionOf(Rows tenant) {
    return tenant.get(REVISION, Long.class).orElse(0L);
  }

  @Override
  public Result query(Listing listing, DiskState state) {
    Rows tenant = state.of(listing.tenant());
    RowRange range = RowRange.withPrefix(ITEM).from(ITEM + listing.from());
    int limit = Math.min(listing.limit(), MOST_ITEMS_PER_PAGE);
    List<Row> page = limit > 0 ? tenant.scan(range, limit) : List.of();
    List<Item> items = page.stream().map(row -> row.value(Item.class)).toList();
    return new Result(false, revisionOf(tenant), items);
  }
}
