package org.raftactors.journal.internal.lease;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.journal.internal.lease.LeaseCommand.Acquire;
import org.raftactors.journal.internal.lease.LeaseCommand.Release;
import org.raftactors.journal.internal.lease.LeaseCommand.Renew;
import org.raftactors.journal.internal.machine.In;
import org.raftactors.journal.internal.machine.Out;

/**
 * Keeps the leases that are held. A lease that is released or has expired leaves nothing behind,
 * because all leases take their grant numbers from one counter. A query names a lease, and is
 * answered with its owner as of the last command.
 *
 * <p>A query is the version 1 and the name of the lease. A snapshot is the version 1, the last
 * grant number and the count of grants. For each grant, the fields of its {@link Acquire}, its
 * number and its expiry in milliseconds follow. Grant numbers and expiries have eight bytes, in
 * big-endian order.
 *
 * <p>The bound of 64 MiB for all leases, and the way in which it is counted, decide how commands
 * are applied. So they must never change.
 */
public final class LeaseMachine implements StateMachine<LeaseCommand, String, LeaseAnswer> {

  /** The formats of commands, queries and answers. */
  public static final Codecs<LeaseCommand, String, LeaseAnswer> CODECS =
      new Codecs<>(
          LeaseCommand.CODEC,
          In.codec("a query of the lease", (name, out) -> out.text(name), In::text),
          LeaseAnswer.CODEC);

  /** The leases as a named application. */
  public static final NamedApplication<LeaseCommand, String, LeaseAnswer> APPLICATION =
      NamedApplication.of(
          "pekko-lease", 1, RaftApplication.of(CODECS, partition -> new LeaseMachine()));

  /** The bound of the state. It is no setting, since all replicas must decide alike. */
  static final long MOST_BYTES = 64L << 20;

  private static final int BYTES_BESIDE_NAMES = 400;

  private static final Codec<Image> SNAPSHOT =
      In.codec("a snapshot of the leases", Image::write, Image::read);

  private record Grant(Acquire request, long number, long expiry) {}

  private record Image(long lastNumber, List<Grant> grants) {

    void write(Out out) {
      out.fixed(lastNumber).number(grants.size());
      for (Grant grant : grants) {
        grant.request().write(out);
        out.fixed(grant.number()).fixed(grant.expiry());
      }
    }

    static Image read(In in) {
      long lastNumber = in.fixed();
      List<Grant> grants = new ArrayList<>();
      for (int left = in.upTo(Integer.MAX_VALUE); left > 0; left--) {
        grants.add(new Grant(Acquire.read(in), in.fixed(), in.fixed()));
      }
      return new Image(lastNumber, grants);
    }
  }

  private final Map<String, Grant> byName = new HashMap<>();
  private final Map<Long, Grant> byNumber = new HashMap<>();
  private final NavigableSet<Grant> byExpiry =
      new TreeSet<>(Comparator.comparingLong(Grant::expiry).thenComparingLong(Grant::number));
  private long lastNumber;
  private long bytes;

  @Override
  public LeaseAnswer apply(ApplyContext context, LeaseCommand command) {
    long now = context.timestamp().toEpochMilli();
    while (!byExpiry.isEmpty() && byExpiry.first().expiry() <= now) {
      remove(byExpiry.first());
    }
    if (command instanceof Acquire acquire) {
      return acquire(acquire, now);
    }
    return command instanceof Renew renew ? renew(renew, now) : release((Release) command);
  }

  private LeaseAnswer acquire(Acquire request, long now) {
    Grant held = byName.get(request.name());
    if (held != null) {
      Acquire granted = held.request();
      if (!granted.holder().equals(request.holder()) || request.attempt() < granted.attempt()) {
        return new LeaseAnswer.Held(granted.owner());
      } else if (request.attempt() == granted.attempt()) {
        return new LeaseAnswer.Granted(held.number());
      }
      remove(held);
    } else if (bytes + bytesOf(request) > MOST_BYTES) {
      return new LeaseAnswer.Full();
    }
    // The time keeps the numbers rising after a restore has set the counter back.
    lastNumber = Math.max(lastNumber + 1, now * 1000);
    add(new Grant(request, lastNumber, now + request.millis()));
    return new LeaseAnswer.Granted(lastNumber);
  }

  private LeaseAnswer renew(Renew renewal, long now) {
    List<Long> ended = new ArrayList<>();
    for (long number : renewal.grants()) {
      Grant held = byNumber.get(number);
      if (held == null) {
        ended.add(number);
      } else {
        remove(held);
        add(new Grant(held.request(), number, now + held.request().millis()));
      }
    }
    return new LeaseAnswer.Renewed(ended);
  }

  private LeaseAnswer release(Release release) {
    Grant held = byName.get(release.name());
    if (held != null
        && held.request().holder().equals(release.holder())
        && held.request().attempt() <= release.attempt()) {
      remove(held);
    }
    return new LeaseAnswer.NotHeld();
  }

  private void add(Grant grant) {
    byName.put(grant.request().name(), grant);
    byNumber.put(grant.number(), grant);
    byExpiry.add(grant);
    bytes += bytesOf(grant.request());
  }

  private void remove(Grant grant) {
    byName.remove(grant.request().name());
    byNumber.remove(grant.number());
    byExpiry.remove(grant);
    bytes -= bytesOf(grant.request());
  }

  private static long bytesOf(Acquire request) {
    return BYTES_BESIDE_NAMES + 2L * (request.name().length() + request.owner().length());
  }

  @Override
  public LeaseAnswer query(String name) {
    Grant held = byName.get(name);
    return held == null ? new LeaseAnswer.NotHeld() : new LeaseAnswer.Held(held.request().owner());
  }

  @Override
  public SnapshotView snapshot() {
    Image image = new Image(lastNumber, new ArrayList<>(byExpiry));
    return out -> out.write(SNAPSHOT.encode(image));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] all = in.state().readAllBytes();
    Image image = SNAPSHOT.decode(all, 0, all.length);
    lastNumber = image.lastNumber();
    image.grants().forEach(this::add);
  }
}
