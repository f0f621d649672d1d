package org.raftactors.cluster.internal.map.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.DiscoverySettings;
import org.raftactors.internal.support.settings.SettingsReader;
import scala.Option;

/** The actor system has no remoting, so nothing connects to the addresses in these tests. */
class ContactPointsTest {
  private final Config config =
      ConfigFactory.parseString(
          ScriptedDiscovery.SETTINGS + "pekko.remote.artery.canonical.port = 2551");
  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "points", config);
  private final ScriptedDiscovery provider = ScriptedDiscovery.of(system);
  private final AtomicLong nanos = new AtomicLong();
  private final ContactPoints points = new ContactPoints(system, nanos::get);

  @AfterEach
  void stop() {
    system.terminate();
    assertThat(system.getWhenTerminated()).succeedsWithin(LONG);
  }

  private String lookUp() {
    var ended = new CompletableFuture<Boolean>();
    points.refresh(() -> ended.complete(true));
    assertThat(ended).succeedsWithin(LONG);
    return points.latest().toString();
  }

  @Test
  void points_followTheAnswersAndOutliveAFailure() {
    provider.answer(List.of("a:1", "a:1", "b:2"));
    assertThat(lookUp()).isEqualTo("[a:1, b:2]");
    assertThat(provider.lookups)
        .containsExactly(Lookup.create("shop.test").withPortName("remoting").withProtocol("tcp"));

    provider.script =
        () -> {
          throw new IllegalStateException("no token");
        };
    assertThat(lookUp()).isEqualTo("[a:1, b:2]");
    assertThat(points.remark()).contains(DiscoverySettings.KEY, "no token");

    provider.answer(List.of());
    assertThat(lookUp()).isEqualTo("[]");
  }

  @Test
  void target_yieldsItsNameAndAddressAtTheOwnPort_whenItHasNoPort() throws Exception {
    var target =
        new ResolvedTarget("pod", Option.empty(), Option.apply(InetAddress.getAllByName("::1")[0]));
    provider.script = () -> CompletableFuture.completedFuture(List.of(target));

    assertThat(lookUp()).isEqualTo("[[0:0:0:0:0:0:0:1]:2551, [::1]:2551, pod:2551]");
  }

  @Test
  void name_isAlsoTriedInItsUsualSpelling() {
    provider.answer(List.of("A.Test:1", "b.test.:1"));
    assertThat(lookUp()).isEqualTo("[A.Test:1, a.test:1, b.test:1, b.test.:1]");
  }

  @Test
  void invalidAddresses_areLeftOut() {
    provider.answer(List.of("a:0", "a:65536", "a b:1", "a/b:1", ":1", "c:1"));

    assertThat(lookUp()).isEqualTo("[c:1]");
    assertThat(points.remark()).contains("5 more that lack a valid host or port");
  }

  @Test
  void thousandsOfAddresses_yieldTheSameFew_inAnyOrder() {
    var all = new ArrayList<>(IntStream.range(1, 5_000).mapToObj(port -> "a:" + port).toList());
    provider.answer(all);
    String first = lookUp();
    Collections.reverse(all);

    assertThat(lookUp()).isEqualTo(first);
    assertThat(points.latest()).hasSize(ContactPoints.MOST);
  }

  @Test
  void hungLookup_isRepeated_onceItHoldsNoThread() {
    var gate = new CompletableFuture<Boolean>();
    provider.script =
        () -> {
          gate.join();
          return new CompletableFuture<>();
        };
    points.refresh(() -> {});
    await().atMost(LONG).until(() -> !provider.lookups.isEmpty());
    provider.answer(List.of("a:1"));
    nanos.addAndGet(ContactPoints.TIMEOUT.toNanos() + 1);
    var early = new CompletableFuture<Boolean>();
    points.refresh(() -> early.complete(true));
    String remark = points.remark();
    gate.complete(true);

    await()
        .atMost(LONG)
        .until(
            () -> {
              points.refresh(() -> {});
              return !points.latest().isEmpty();
            });
    assertThat(remark).contains("has not answered within 5 s");
    assertThat(early).isNotDone();
  }

  @Test
  void missingMethod_isNamed() {
    Config without = ConfigFactory.load(config.withoutPath("pekko"));

    assertThatThrownBy(() -> DiscoverySettings.check(without))
        .hasMessageContaining("needs pekko.discovery.method");
  }

  @Test
  void missingDependency_isNamed() throws Exception {
    URL[] libraries =
        Stream.of(DiscoverySettings.class, SettingsReader.class, Config.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (var loader = new URLClassLoader(libraries, ClassLoader.getPlatformClassLoader())) {
      Object settings =
          loader
              .loadClass(ConfigFactory.class.getName())
              .getMethod("parseString", String.class)
              .invoke(null, ScriptedDiscovery.SETTINGS);
      var check =
          loader
              .loadClass(DiscoverySettings.class.getName())
              .getMethod("check", loader.loadClass(Config.class.getName()));

      assertThatThrownBy(() -> check.invoke(null, settings))
          .cause()
          .hasMessageContainingAll(DiscoverySettings.KEY, "needs the dependency pekko-discovery");
    }
  }
}
