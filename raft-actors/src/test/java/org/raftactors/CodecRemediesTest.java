package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Refusals that need no other compiler. The module examples/languages tests Scala and Kotlin. */
class CodecRemediesTest {

  sealed interface Command {}

  record Deposit(String account) implements Command {}

  record Order(Command command) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Move.class, name = "move"))
  sealed interface Step {}

  record Move(int by) implements Step {}

  record Plan(Optional<Step> last) {}

  @Test
  void sealedInterfaceWithoutAnnotations_isToldWhichToAdd() {
    assertThatThrownBy(() -> CborCodec.evolving(Command.class).encode(new Deposit("a")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Command.class.getName(), "@JsonTypeInfo", "@JsonSubTypes")
        .hasMessageNotContaining("FAIL_ON_EMPTY_BEANS");
  }

  @Test
  void fieldOfSuchAnInterface_isToldTheSame() {
    Codec<Order> codec = CborCodec.evolving(Order.class);
    assertThatThrownBy(() -> ReadBack.encode(codec, new Order(new Deposit("a"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Command.class.getName(), "@JsonTypeInfo", "@JsonSubTypes");
  }

  @Test
  void annotatedInterface_passesInAnOptional() {
    Codec<Plan> codec = CborCodec.evolving(Plan.class);
    Plan plan = new Plan(Optional.of(new Move(1)));
    byte[] bytes = codec.encode(plan);
    assertThat(codec.decode(bytes, 0, bytes.length)).isEqualTo(plan);
  }

  /** The class path of this module has no Kotlin. */
  @Test
  void kotlinCodecWithoutItsModule_cannotBeMade() {
    assertThatThrownBy(() -> CborCodec.forKotlin(Deposit.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("com.fasterxml.jackson.module:jackson-module-kotlin");
  }
}
