package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** A service with the codecs that release 0.5.0 taught adopts the default codecs, and goes back. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("SameNameButDifferent") // Two builds have the same classes.
class AdoptingCodecsTest {

  /** A credit names the deployment from which on its target takes it, and waits until then. */
  record Before(int deployment) implements DiskMachine<Before.Command, String, Before.Result> {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
      @JsonSubTypes.Type(value = Pay.class, name = "pay"),
      @JsonSubTypes.Type(value = Credit.class, name = "Credit")
    })
    sealed interface Command {
      String key();
    }

    record Pay(String key, int due, Optional<String> note) implements Command {}

    record Credit(String key, int due) implements Command {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Account.class, name = "Account"))
    sealed interface Result {}

    @JsonIgnoreProperties(value = "even", allowGetters = true)
    record Account(long count) implements Result {
      public long getCount() {
        return count;
      }

      public boolean isEven() {
        return count % 2 == 0;
      }

      public boolean isEmpty() {
        return count == 0;
      }
    }

    static final Codec<Account> ACCOUNT = CborCodec.evolving(Account.class).strict();
    static final Codecs<Command, String, Result> CODECS =
        new Codecs<>(
                CborCodec.evolving(Command.class).strict(),
                PlainCodecs.TEXT,
                CborCodec.evolving(Result.class).ignoringUnknownFields())
            .withKeys(Command::key, key -> key);

    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.key());
      if (command instanceof Pay pay) {
        rows.send("payee", new Credit("payee", pay.due()));
        rows.schedule("fee", Instant.EPOCH, new Credit(pay.key(), pay.due()));
      } else if (((Credit) command).due() > deployment) {
        throw new IllegalStateException("not yet");
      }
      rows.put("account", ACCOUNT, new Account(query(command.key(), state).count() + 1));
      return query(command.key(), state);
    }

    @Override
    public Account query(String key, DiskState state) {
      return state.of(key).get("account", ACCOUNT).orElse(new Account(0));
    }
  }

  record After(int deployment) implements DiskMachine<After.Command, String, After.Result> {
    sealed interface Command {
      String key();
    }

    @JsonTypeName("pay")
    record Pay(String key, int due, Optional<String> note) implements Command {}

    record Credit(String key, int due) implements Command {}

    sealed interface Result {}

    @JsonIgnoreProperties(value = "even", allowGetters = true)
    record Account(long count) implements Result {
      public boolean isEven() {
        return count % 2 == 0;
      }
    }

    static final Codecs<Command, String, Result> CODECS =
        Codecs.of(Command.class, String.class, Result.class).withKeys(Command::key, key -> key);

    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.key());
      if (command instanceof Pay pay) {
        rows.send(new Credit("payee", pay.due()));
        rows.schedule("fee", Instant.EPOCH, new Credit(pay.key(), pay.due()));
      } else if (((Credit) command).due() > deployment) {
        throw new IllegalStateException("not yet");
      }
      rows.put("account", Account.class, new Account(query(command.key(), state).count() + 1));
      return query(command.key(), state);
    }

    @Override
    public Account query(String key, DiskState state) {
      return state.of(key).get("account", Account.class).orElse(new Account(0));
    }
  }

  private volatile int deployment;

  private RaftApplication<?, ?, ?> application(ActorSystem<?> system) {
    StateStore store = StateStore.get(system);
    return deployment == 1
        ? RaftApplication.of(After.CODECS, store.recording(new After(deployment)))
        : RaftApplication.of(Before.CODECS, store.recording(new Before(deployment)));
  }

  @Test
  void rollingRestarts_keepRowsMessagesResultsAndIds_inBothDirections() {
    String settings =
        "raft-actors.node { partitions = 1, client.deadline = 60s, client.exactly-once.deadline ="
            + " 60s }";
    try (TestCluster cluster =
        TestCluster.builderPerSystem(this::application).settings(settings).start()) {
      for (int next = 1; next <= 2; next++) {
        payAndRetryAll(cluster, next);
        await()
            .atMost(60, TimeUnit.SECONDS)
            .ignoreExceptions()
            .until(() -> cluster.await(operator(cluster).stalledPairs()).size() == 2);
        deployment = next;
        for (NodeId node : cluster.nodes()) {
          cluster.restart(node);
          cluster.awaitReady();
          payAndRetryAll(cluster, next);
        }
        awaitCount(cluster, "payee", next);
        awaitCount(cluster, "payer" + next, 2);
      }
    }
  }

  private static RaftCluster operator(TestCluster cluster) {
    return cluster.node(cluster.nodes().get(0)).cluster();
  }

  /** These ids cover the encoded command, so a retry fails if a single byte differs. */
  private static void payAndRetryAll(TestCluster cluster, int payers) {
    for (int i = 1; i <= payers; i++) {
      RequestId id = RequestId.forCommand("id");
      var before =
          cluster
              .remote()
              .client(Before.CODECS)
              .proposeOnce(new Before.Pay("payer" + i, i, Optional.empty()), id);
      assertThat(cluster.await(before).resultOrThrow()).isEqualTo(new Before.Account(1));
      var after =
          cluster
              .remote()
              .client(After.CODECS)
              .proposeOnce(new After.Pay("payer" + i, i, Optional.empty()), id);
      assertThat(cluster.await(after).resultOrThrow()).isEqualTo(new After.Account(1));
    }
  }

  private static void awaitCount(TestCluster cluster, String key, long count) {
    var client = cluster.remote().client(After.CODECS);
    await()
        .atMost(60, TimeUnit.SECONDS)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              for (var pair : cluster.await(operator(cluster).stalledPairs())) {
                cluster.await(operator(cluster).redeliver(pair));
              }
              assertThat(cluster.await(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow())
                  .isEqualTo(new After.Account(count));
            });
  }
}
