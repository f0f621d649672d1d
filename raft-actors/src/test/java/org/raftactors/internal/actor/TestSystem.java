package org.raftactors.internal.actor;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Scheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One actor system for all tests of a class, with the journal of {@link TestStore}. Registered as
 * {@code @RegisterExtension static final TestSystem kit = new TestSystem();}.
 */
public final class TestSystem implements BeforeAllCallback, AfterAllCallback {

  private final String overrides;
  private @Nullable ActorTestKit kit;

  public TestSystem() {
    this("");
  }

  /** The same with settings that go before those of {@link TestPartition#CONFIG}. */
  TestSystem(String overrides) {
    this.overrides = overrides;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    kit =
        ActorTestKit.create(
            context.getRequiredTestClass().getSimpleName(),
            ConfigFactory.parseString(overrides)
                .withFallback(ConfigFactory.parseString(TestPartition.CONFIG))
                .withFallback(ConfigFactory.parseResources("application-test.conf")));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    kit().shutdownTestKit();
  }

  private ActorTestKit kit() {
    return Objects.requireNonNull(kit, "the field of this extension must be static");
  }

  ActorSystem<?> system() {
    return kit().system();
  }

  Scheduler scheduler() {
    return kit().scheduler();
  }

  public <T> TestProbe<T> createTestProbe() {
    return kit().createTestProbe();
  }

  <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return kit().spawn(behavior);
  }

  void stop(ActorRef<?> ref, Duration most) {
    kit().stop(ref, most);
  }
}
