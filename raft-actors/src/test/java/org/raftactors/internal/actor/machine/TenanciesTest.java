package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.Ledger;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Turns of a replica's incarnations at its state machine. */
class TenanciesTest {

  private static ActorTestKit kit;
  private static ActorTestKit next;

  private final Tenancies tenancies = new Tenancies();
  private final List<String> closed = new ArrayList<>();

  @BeforeAll
  static void start() {
    kit = ActorTestKit.create();
    next = ActorTestKit.create();
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
    next.shutdownTestKit();
  }

  private Tenancy request(ActorTestKit in, String directory, long replica) {
    ReplicaId self = new ReplicaId(replica);
    return tenancies.request(
        in.system(),
        new ReplicaBlueprint<>(
            PartitionSettings.of(
                ConfigFactory.parseString(
                        "raft-actors.partition { read-journal-plugin-id = none,"
                            + " snapshot-directory = \"%s\" }".formatted(directory))
                    .withFallback(ConfigFactory.defaultReference())),
            new ReplicaSpec("c", new PartitionId(1), self, List.of(self)),
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            partition -> new Ledger(),
            failure -> false,
            ReplicaEnvironment.standard(ProcessEnvironment.real())));
  }

  private static boolean isOpen(Tenancy tenancy) {
    return tenancy.opened().toCompletableFuture().isDone();
  }

  @Test
  void replica_waits_whileTheSameOneUsesItsDisk() {
    Tenancy first = request(kit, "somewhere/x", 1);
    Tenancy second = request(next, "somewhere/./x", 1);
    Tenancy third = request(next, "somewhere/x", 1);

    assertThat(isOpen(first)).isTrue();
    assertThat(isOpen(second)).isFalse();
    second.leave(); // without having had its turn
    assertThat(isOpen(third)).isFalse();
    first.leave();
    assertThat(isOpen(third)).isTrue();
  }

  @Test
  void replica_doesNotWait_forAnotherReplicaOrDisk() {
    assertThat(isOpen(request(kit, "somewhere/x", 1))).isTrue();
    assertThat(isOpen(request(kit, "somewhere/x", 2))).isTrue();
    assertThat(isOpen(request(kit, "somewhere/y", 1))).isTrue();
    assertThat(isOpen(request(kit, "", 1))).isTrue();
    assertThat(isOpen(request(next, "", 1))).isTrue();
    assertThat(isOpen(request(next, "", 1))).isFalse();
  }

  private Ledger closeable(String name) {
    return new Ledger() {
      @Override
      public void close() {
        closed.add(name);
        throw new IllegalStateException("thrown by close()");
      }
    };
  }

  @Test
  void instance_isClosedOnce_beforeTheNextIsMade() {
    Tenancy tenancy = request(kit, "somewhere/z", 1);
    Tenancy after = request(kit, "somewhere/z", 1);
    tenancy.start(() -> tenancy.next(() -> closeable("a")));
    tenancy.start(
        () ->
            tenancy.next(
                () -> {
                  assertThat(closed).containsExactly("a");
                  return closeable("b");
                }));
    assertThat(tenancy.begin(Tenancy.Use.RUNNING)).isTrue();
    tenancy.leave();
    assertThat(tenancy.begin(Tenancy.Use.STARTING)).isFalse();
    assertThat(closed).containsExactly("a");
    assertThat(isOpen(after)).isFalse();

    tenancy.end(Tenancy.Use.RUNNING);
    tenancy.leave();
    assertThat(closed).containsExactly("a", "b");
    assertThat(isOpen(after)).isTrue();
  }
}
