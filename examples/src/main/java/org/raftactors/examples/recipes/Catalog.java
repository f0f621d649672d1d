package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.FrozenMap;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;

/**
 * Partitioned metadata: a sorted tree of paths for each tenant. The tenant is the key, so the paths
 * of one tenant can be listed in order and changed atomically, while tenants spread over
 * partitions.
 */
public final class Catalog
    implements StateMachine<Catalog.Change, Catalog.Listing, Catalog.Result> {

  /** The value of a path. Its version is the tenant's revision at the path's last change. */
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

  /** Asks for a tenant's items in the order of their paths, beginning at the path {@code from}. */
  public record Listing(String tenant, String from, int limit) {}

  /** Whether a change was made, the tenant's revision afterwards, and the items of a listing. */
  public record Result(boolean changed, long revision, List<Item> items) {}

  /** The application, which must be the main application if its partitions are to split. */
  public static final RaftApplication<Change, Listing, Result> APPLICATION =
      RaftApplication.of(
          new Codecs<>(
                  CborCodec.evolving(Change.class).strict(),
                  CborCodec.evolving(Listing.class).strict(),
                  CborCodec.evolving(Result.class))
              .withKeys(Change::tenant, Listing::tenant),
          partition -> new Catalog());

  private static final int MOST_ITEMS_PER_PAGE = 1000;

  private record Name(String tenant, String path) {
    static final Comparator<Name> ORDER =
        Comparator.comparing(Name::tenant).thenComparing(Name::path);
  }

  private static final Codec<Name> NAME = CborCodec.evolving(Name.class);
  private static final Codec<Item> ITEM = CborCodec.evolving(Item.class);
  private static final Codec<Long> REVISION = CborCodec.evolving(Long.class);

  private final FrozenMap<Name, Item> items = FrozenMap.create(Name.ORDER);
  private final FrozenMap<String, Long> revisions = FrozenMap.create();

  // #change
  @Override
  public Result apply(ApplyContext context, Change change) {
    String tenant = change.tenant();
    if (!change.edits().stream().allMatch(edit -> isExpected(tenant, edit))) {
      return new Result(false, revisionOf(tenant), List.of());
    }
    long revision = revisionOf(tenant) + 1;
    revisions.put(tenant, revision);
    for (Edit edit : change.edits()) {
      Name name = new Name(tenant, edit.path());
      if (edit.value().isPresent()) {
        items.put(name, new Item(edit.path(), revision, edit.value().get()));
      } else {
        items.remove(name);
      }
    }
    return new Result(true, revision, List.of());
  }

  // #change

  private boolean isExpected(String tenant, Edit edit) {
    Item item = items.get(new Name(tenant, edit.path()));
    return edit.expectedVersion() == (item == null ? 0 : item.version());
  }

  private long revisionOf(String tenant) {
    return requireNonNullElse(revisions.get(tenant), 0L);
  }

  @Override
  public Result query(Listing listing) {
    Name first = new Name(listing.tenant(), listing.from());
    Name end = new Name(listing.tenant() + '\0', "");
    int limit = Math.max(0, Math.min(listing.limit(), MOST_ITEMS_PER_PAGE));
    List<Item> page = List.copyOf(items.page(first, end, limit).values());
    return new Result(false, revisionOf(listing.tenant()), page);
  }

  @Override
  public SnapshotView snapshot() {
    return items.snapshot(NAME, ITEM).andThen(revisions.snapshot(PlainCodecs.TEXT, REVISION));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    InputStream state = in.state();
    items.restore(state, NAME, ITEM);
    revisions.restore(state, PlainCodecs.TEXT, REVISION);
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Catalog split(KeyRange moving) {
    Catalog child = new Catalog();
    items.moveTo(child.items, name -> moving.contains(name.tenant()));
    revisions.moveTo(child.revisions, moving::contains);
    return child;
  }

  @Override
  public void merge(StateMachine<Change, Listing, Result> other) {
    ((Catalog) other).items.forEach(items::put);
    ((Catalog) other).revisions.forEach(revisions::put);
  }
}
