package org.raftactors.examples.warehouse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.raftactors.examples.warehouse.Protocol.CODECS;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Result;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskSimulation;
import org.raftactors.testkit.SimulationFailure;

/** Plants bugs in the source of the warehouse. The default simulation must find each of them. */
@Tag("long")
class WarehouseBugsTest {

  private static final String FOLDER = "org/raftactors/examples/warehouse/";

  /** The edits are pairs of a text of the source and its replacement. */
  record Bug(String name, String shown, List<String> edits) {
    @Override
    public String toString() {
      return name;
    }
  }

  static List<Bug> bugs() {
    return List.of(
        new Bug(
            "NoRelease",
            "sold out",
            List.of(
                "rows.send(new Settle(", "if (status != Status.SOLD_OUT) rows.send(new Settle(")),
        new Bug(
            "EarlyPay",
            "Pay[",
            List.of(
                "new Declined(\"not reserved yet\")",
                "close(rows, command.key(), order, Status.PAID)")),
        new Bug("FirstAnswer", "Pay[", List.of("order.missing() - 1", "0")),
        new Bug(
            "LateExpire",
            "Expire[",
            List.of(
                "!= Status.OPEN",
                "!= Status.OPEN && !(command instanceof Expire)",
                "!now.isBefore(order.until())",
                "false")),
        new Bug(
            "Overtake",
            "Open[orders=[order-",
            List.of(
                "if (!granted) {",
                "if (!granted) { rows.send(new Listed(LIST, it.order(), false));",
                "rows.send(new Listed(LIST, key,",
                "if (status != Status.SOLD_OUT) rows.send(new Listed(LIST, key,")),
        new Bug(
            "SecondKey",
            "the second key \"open\"",
            List.of(
                "rows.send(new Listed(LIST, it.key(), true));",
                "",
                "return place(",
                "list(state.of(LIST), new Listed(LIST, it.key(), true)); return place(")),
        new Bug(
            "WrongTarget",
            "violates rules",
            List.of(
                "new Reserve(line.article(), it.key(),",
                "line.article(), new Reserve(it.key(), line.article(),")));
  }

  @BeforeAll
  static void compile(@TempDir Path folder) throws IOException, IllegalAccessException {
    String original = Files.readString(Path.of("src/main/java", FOLDER, "Warehouse.java"));
    var arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
    for (Bug bug : bugs()) {
      String source = original.replace("Warehouse", bug.name());
      for (int i = 0; i < bug.edits().size(); i += 2) {
        assertThat(source).containsOnlyOnce(bug.edits().get(i));
        source = source.replace(bug.edits().get(i), bug.edits().get(i + 1));
      }
      arguments.add(Files.writeString(folder.resolve(bug + ".java"), source).toString());
    }
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new))).isZero();
    for (Bug bug : bugs()) {
      MethodHandles.lookup().defineClass(Files.readAllBytes(folder.resolve(bug + ".class")));
    }
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @SuppressWarnings("unchecked") // Each class is a copy of the warehouse.
  void bug_isShown_withAFewCommands(Bug bug) throws ReflectiveOperationException {
    Class<?> type = Class.forName(getClass().getPackageName() + "." + bug);
    var machine = (DiskMachine<Command, Query, Result>) type.getConstructor().newInstance();
    var simulation =
        DiskSimulation.recording(CODECS, machine, WarehouseSimulationTest::load)
            .atRest(WarehouseSimulationTest::check);

    var failure = catchThrowableOfType(SimulationFailure.class, simulation::run);

    assertThat(failure).hasMessageContainingAll("Place[", bug.shown());
    assertThat(failure.trace()).hasSizeLessThan(40);
    assertThat(catchThrowableOfType(SimulationFailure.class, simulation.seed(failure.seed())::run))
        .hasMessage(failure.getMessage());
  }
}
