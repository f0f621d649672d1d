package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.raftactors.PlainCodecs.TEXT;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.work.Outbox;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.FieldCheck;

/** The check of fields accepts unusual machines without state, and refuses outboxes. */
class FieldsOfDiskMachinesTest {

  private record Holding(Object held) implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      return command;
    }

    @Override
    public String query(String query, DiskState state) {
      return query;
    }
  }

  private static void assertRefused(DiskMachine<String, String, String> machine) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FieldCheck.refuseState(machine))
        .withMessageContainingAll("Remove the Outbox", "Rows.send");
  }

  private record Link(Object next) {}

  private static Outbox<String, String> outbox() {
    return Outbox.of(TEXT, TEXT, (at, each) -> "", (at, each, result) -> {});
  }

  @Test
  @SuppressWarnings("unchecked")
  void dynamicProxy_getsAFactory(@TempDir Path scratch) {
    Notes real = new Notes();
    var proxy =
        (DiskMachine<String, String, String>)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DiskMachine.class},
                (self, method, arguments) -> method.invoke(real, arguments));

    try (StateStore store = StateStore.temporary(scratch)) {
      assertThatCode(() -> store.recording(proxy)).doesNotThrowAnyException();
    }
  }

  @Test
  void longChainOfConstants_getsAFactory(@TempDir Path scratch) {
    Object chain = "end";
    for (int i = 0; i < 20_000; i++) {
      chain = new Link(chain);
    }
    Holding machine = new Holding(chain);

    try (StateStore store = StateStore.temporary(scratch)) {
      assertThatCode(() -> store.recording(machine)).doesNotThrowAnyException();
    }
  }

  @Test
  void outboxInAnImmutableList_isRefused() {
    assertRefused(new Holding(outbox()));
    assertRefused(new Holding(List.of(outbox())));
  }

  private static final class Outer {
    final Outbox<String, String> outbox = outbox();

    final class Inner implements DiskMachine<String, String, String> {
      @Override
      public String apply(ApplyContext context, String key, DiskState state) {
        return outbox.send(context, key, "other", "lost").name();
      }

      @Override
      public String query(String query, DiskState state) {
        return query;
      }
    }
  }

  @Test
  void outboxOfTheEnclosingObject_isRefused() {
    assertRefused(new Outer().new Inner());
  }
}
