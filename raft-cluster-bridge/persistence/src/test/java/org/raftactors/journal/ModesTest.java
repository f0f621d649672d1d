package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;
import static org.raftactors.journal.testing.TypedEntities.add;

import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.TypedEntities;

/** What one process has written, another process recovers, in each mode. */
@Tag("long")
class ModesTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entities_moveBetweenNodesAndClients(boolean isBeside) {
    try (JournalNodes nodes = isBeside ? JournalNodes.beside(3, "") : JournalNodes.alone(3, "")) {
      ActorSystem<Void> client = nodes.client("");
      move("a", nodes.system(1), client);
      move("b", client, nodes.system(2));
    }
  }

  private static void move(String id, ActorSystem<Void> from, ActorSystem<Void> to) {
    Entity classic = new Entity(from, id);
    await(classic.persist("1", "2"));
    await(classic.snapshot("up to 2"));
    await(classic.persist("3"));
    assertThat(Entity.recover(to, id)).containsExactly("up to 2", "3");

    var typed = TypedEntities.eventSourced(from, "typed|" + id);
    "12345678".chars().forEach(digit -> add(from, typed, Character.toString(digit)));
    assertThat(add(to, TypedEntities.eventSourced(to, "typed|" + id), "9")).isEqualTo("123456789");

    add(from, TypedEntities.durable(from, "state|" + id), "1");
    assertThat(add(to, TypedEntities.durable(to, "state|" + id), "2")).isEqualTo("12");
  }
}
