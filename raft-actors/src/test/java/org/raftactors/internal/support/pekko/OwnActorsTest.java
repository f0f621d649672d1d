package org.raftactors.internal.support.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.RecoveryPermitter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OwnActorsTest {

  private static final Object REQUEST = RecoveryPermitter.RequestRecoveryPermit$.MODULE$;
  private static final Object RETURN = RecoveryPermitter.ReturnRecoveryPermit$.MODULE$;

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              """
              pekko.persistence.max-concurrent-recoveries = 1
              pekko.actor.testkit.typed { single-expect-default = 180s, system-shutdown-default = 180s }
              """));
  private final TestProbe<Object> events = kit.createTestProbe();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void permits_limitOnlyTheApplicationsActors() {
    ActorRef permitter = Persistence.get(kit.system()).recoveryPermitter();
    ActorRef first = reporting("first", Props.empty());
    ActorRef own = reporting("own", OwnActors.PROPS);
    permitter.tell(REQUEST, first);
    events.expectMessage("first");
    permitter.tell(REQUEST, reporting("second", Props.empty()));

    permitter.tell(REQUEST, own);
    events.expectMessage("own");
    permitter.tell(RETURN, own);
    events.expectNoMessage();

    permitter.tell(RETURN, first);
    events.expectMessage("second");
  }

  @Test
  void actorOfTheApplication_failsAsItsChildDoes() {
    RuntimeException failure = new IllegalStateException("a wrong setting");
    Behavior<String> failing =
        Behaviors.receiveMessage(
            any -> {
              throw failure;
            });

    kit.spawn(
        Behaviors.<Object>setup(
            context -> {
              var spawned = context.spawn(OwnActors.inChild(String.class, failing), "spawned");
              context.watch(spawned);
              spawned.tell("fail");
              return Behaviors.receive(Object.class)
                  .onSignal(
                      ChildFailed.class,
                      signal -> {
                        events.ref().tell(signal.getCause());
                        return Behaviors.same();
                      })
                  .build();
            }));

    assertThat(events.receiveMessage()).isSameAs(failure);
  }

  private ActorRef reporting(String name, Props props) {
    Behavior<Object> behavior =
        Behaviors.receiveMessage(
            grant -> {
              events.ref().tell(name);
              return Behaviors.same();
            });
    return Adapter.toClassic(kit.spawn(behavior, props));
  }
}
