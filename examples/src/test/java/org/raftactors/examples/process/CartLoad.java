package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.raftactors.examples.released.ReleasedShop;

/**
 * Fills carts through each {@link ShopMember} in turn, so that every member recovers what the
 * others have stored. Each answer must continue the cart's previous answer, and must hold no item
 * twice.
 */
final class CartLoad implements AutoCloseable {

  private static final List<String> CARTS = List.of(ReleasedShop.AUDITED, "alice", "bob", "carol");

  private final NodeClient client = new NodeClient();
  private final List<NodeProcess> members;
  private final Map<String, String> contents = new HashMap<>();
  private final Map<NodeProcess, Integer> acknowledged = new ConcurrentHashMap<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> writer;
  private int item;

  CartLoad(List<NodeProcess> members) {
    this.members = members;
    this.writer = thread.scheduleWithFixedDelay(this::addNext, 0, 150, TimeUnit.MILLISECONDS);
  }

  private void addNext() {
    add(members.get(item % members.size()), CARTS.get(item % CARTS.size()));
  }

  private boolean add(NodeProcess member, String cart) {
    Reply reply = client.post(member, "/add/" + cart + "/" + ++item);
    if (reply.status() != 200) {
      return false;
    }
    assertThat(reply.body())
        .as("%s through %s", cart, member)
        .startsWith(contents.getOrDefault(cart, ""))
        .endsWith(item + ",");
    assertThat(reply.body().split(",", -1)).doesNotHaveDuplicates();
    contents.put(cart, reply.body());
    acknowledged.merge(member, 1, Integer::sum);
    return true;
  }

  /** Waits until these members have added enough items for further snapshots and deletions. */
  void awaitProgress(List<NodeProcess> through) throws Exception {
    for (NodeProcess member : through) {
      int goal = acknowledged.getOrDefault(member, 0) + CARTS.size();
      awaiting(member + " adds items")
          .until(() -> writer.isDone() || acknowledged.getOrDefault(member, 0) >= goal);
      throwFailure();
    }
  }

  /** Ends the load, and checks each cart and the query by tag through each member. */
  void stopAndCheck() throws Exception {
    thread.submit(() -> writer.cancel(false)).get();
    throwFailure();
    for (NodeProcess member : members) {
      for (String cart : CARTS) {
        awaiting(cart + " recovers on " + member).until(() -> add(member, cart));
      }
      Reply tagged =
          awaiting("a query on " + member)
              .until(
                  () -> client.get(member, "/tagged/" + ReleasedShop.AUDITED),
                  reply -> reply.status() == 200);
      assertThat(tagged.body()).isEqualTo(contents.get(ReleasedShop.AUDITED));
    }
  }

  private void throwFailure() throws Exception {
    if (writer.isDone() && !writer.isCancelled()) {
      writer.get();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
