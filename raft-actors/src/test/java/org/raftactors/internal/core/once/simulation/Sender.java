package org.raftactors.internal.core.once.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Request;
import org.raftactors.internal.core.once.simulation.Partitions.Owner;

/**
 * A session, or the sender of all requests with ids: a channel for each owner of a map that lags.
 */
final class Sender {
  private final Partitions partitions;
  private final Function<Owner, Channel<Call>> newChannel;
  private final Map<Owner, Channel<Call>> channels = new LinkedHashMap<>();
  private int version;

  Sender(Partitions partitions, Function<Owner, Channel<Call>> newChannel) {
    this.partitions = partitions;
    this.newChannel = newChannel;
    this.version = partitions.newestVersion();
  }

  Owner owner(long position) {
    return partitions.map(version).get(Partitions.rangeOf(position));
  }

  Channel<Call> channel(long position) {
    return channels.computeIfAbsent(owner(position), newChannel);
  }

  /** Goes on by some maps, and withdraws the calls whose keys count as parted. */
  void follow(int versions, Predicate<Call> parted) {
    version += Math.min(versions, partitions.newestVersion() - version);
    List<Request<Call>> open = new ArrayList<>();
    channels.forEach(
        (owner, channel) -> {
          if (!partitions.map(version).contains(owner)) {
            open.addAll(channel.handOver());
          }
        });
    channels.keySet().retainAll(partitions.map(version));
    for (Request<Call> request : open) {
      if (parted.test(Objects.requireNonNull(request.tag()))) {
        request.withdraw();
      }
      channel(request.position()).adopt(request);
    }
  }
}
