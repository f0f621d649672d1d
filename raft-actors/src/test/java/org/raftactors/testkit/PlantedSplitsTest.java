package org.raftactors.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;

/** State machines that split or merge wrongly, and the words in which the simulation says so. */
@ExtendWith(QuietLogs.class)
@Tag("release")
@Tag("planted")
class PlantedSplitsTest {

  enum Bug {
    NONE(""),
    INDIVISIBLE("isDivisible() is false"),
    FORGETS("split forgets state that should move: the child answers the query"),
    FORGETS_THE_FIRST_POSITION("split forgets state that should move"),
    FORGETS_WHAT_NO_QUERY_SHOWS("the child has the digest"),
    KEEPS("split keeps state that has moved: the parent answers the query"),
    DUPLICATES("split duplicates state that stays"),
    CLEARS_THE_PARENT("split loses state that should stay"),
    MERGE_REPLACES("merge loses or changes state"),
    MERGE_THROWS("fails with java.lang.IllegalStateException: no merge"),
    CHANGES_A_SECOND_KEY("splitsAndMerges: a command changes the state of another key"),
    COUNTS_ALL_KEYS("a result depends on the commands of other keys");

    private final String message;

    Bug(String message) {
      this.message = message;
    }
  }

  private static class Divisible extends KeyValues {
    private final Bug bug;
    private int closes;

    Divisible(Bug bug) {
      this.bug = bug;
    }

    @Override
    public String apply(ApplyContext context, String command) {
      if (bug == Bug.CHANGES_A_SECOND_KEY) {
        values.put(command.startsWith("k0") ? "k1" : "k0", command);
        return "done";
      }
      return super.apply(context, command) + (bug == Bug.COUNTS_ALL_KEYS ? values.size() : "");
    }

    @Override
    public String query(String key) {
      return bug == Bug.FORGETS_WHAT_NO_QUERY_SHOWS ? NOTHING : super.query(key);
    }

    @Override
    public boolean isDivisible() {
      return bug != Bug.INDIVISIBLE;
    }

    @Override
    public Divisible split(KeyRange moving) {
      Divisible child = new Divisible(bug);
      child.values.putAll(values);
      child.values.keySet().removeIf(key -> !moves(key, moving));
      if (bug != Bug.KEEPS) {
        values.keySet().removeIf(key -> bug == Bug.CLEARS_THE_PARENT || moving.contains(key));
      }
      return child;
    }

    private boolean moves(String key, KeyRange moving) {
      return switch (bug) {
        case FORGETS, FORGETS_WHAT_NO_QUERY_SHOWS -> false;
        case FORGETS_THE_FIRST_POSITION ->
            moving.contains(key) && moving.space().position(key) != moving.first();
        case DUPLICATES -> true;
        default -> moving.contains(key);
      };
    }

    @Override
    public void merge(StateMachine<String, String, String> other) {
      if (bug == Bug.MERGE_THROWS) {
        throw new IllegalStateException("no merge");
      } else if (bug == Bug.MERGE_REPLACES) {
        values.clear();
      }
      values.putAll(((Divisible) other).values);
    }

    @Override
    public void close() {
      closes++;
    }
  }

  private static StateMachineSimulation<String, String, String, Divisible> of(
      Supplier<Divisible> machines) {
    return StateMachineSimulation.of(KeyValues.CODECS, machines, KeyValues::load)
        .splitsAndMerges(command -> command.substring(0, command.indexOf('=')), query -> query)
        .replicasAgree(machine -> machine.values)
        .replicas(1)
        .faults()
        .withoutSnapshots()
        .operations(20)
        .seeds(1, 5);
  }

  @Test
  void soundMachine_passesAndIsClosedOnce() {
    List<Divisible> made = new ArrayList<>();
    SimulationReport report =
        of(() -> {
              made.add(new Divisible(Bug.NONE));
              return made.get(made.size() - 1);
            })
            .seed(1)
            .run();

    assertThat(report.trace())
        .anyMatch(line -> line.contains("the split of"))
        .anyMatch(line -> line.contains("the merge of"));
    assertThat(made.subList(1, made.size())).isNotEmpty().allMatch(each -> each.closes == 1);
  }

  @Test
  void part_ownsExactlyItsKeys_whenTheCodecsNameThem() {
    List<Boolean> ownsAnother = new ArrayList<>();
    Supplier<Divisible> asking =
        () ->
            new Divisible(Bug.NONE) {
              @Override
              public String apply(ApplyContext context, String command) {
                assertThat(context.owns(command.substring(0, command.indexOf('=')))).isTrue();
                ownsAnother.add(context.owns("another"));
                return super.apply(context, command);
              }
            };

    StateMachineSimulation.of(
            KeyValues.CODECS.withKeys(
                command -> command.substring(0, command.indexOf('=')), query -> query),
            asking,
            KeyValues::load)
        .splitsAndMerges()
        .replicas(1)
        .faults()
        .withoutSnapshots()
        .operations(20)
        .seeds(1, 3)
        .run();

    assertThat(ownsAnother).contains(true, false);
  }

  /** Insists on the order of calls that a state machine with storage of its own may rely on. */
  private static final class Stored extends Divisible {
    private final List<Divisible> children = new ArrayList<>();

    Stored() {
      super(Bug.NONE);
    }

    @Override
    public boolean hasOwnStorage() {
      return true;
    }

    @Override
    public Divisible split(KeyRange moving) {
      Divisible child = super.split(moving);
      children.add(child);
      return child;
    }

    @Override
    public void endBatch(long index) {
      assertThat(children).allMatch(child -> child.closes == 1);
    }
  }

  @Test
  void temporaryChild_isClosed_beforeItsParentGoesOn() {
    assertThat(of(Stored::new).run().trace()).anyMatch(line -> line.contains("the split of"));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void simulation_namesTheBug(Bug bug) {
    assertThatThrownBy(of(() -> new Divisible(bug))::run)
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContainingAll("violates splitsAndMerges", bug.message)
        .matches(
            failure ->
                String.valueOf(failure.getMessage()).contains("or an outbox")
                    == (bug == Bug.CHANGES_A_SECOND_KEY),
            "blames a command only if it changes a second key");
  }
}
