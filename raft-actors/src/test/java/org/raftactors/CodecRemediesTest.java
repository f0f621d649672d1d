package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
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

  /** Jackson names the property of this getter "ok", and not as the parameter. */
  public static final class Flag {
    private final boolean isOk;

    public Flag(boolean isOk) {
      this.isOk = isOk;
    }

    public boolean isOk() {
      return isOk;
    }
  }

  public static final class AnnotatedFlag {
    private final boolean isOk;

    @JsonCreator
    public AnnotatedFlag(@JsonProperty("isOk") boolean isOk) {
      this.isOk = isOk;
    }

    @JsonProperty("isOk")
    public boolean isOk() {
      return isOk;
    }
  }

  @Test
  void classWithoutAUsableConstructor_isToldWhatToAnnotate() {
    assertThatThrownBy(() -> ReadBack.encode(CborCodec.evolving(Flag.class), new Flag(true)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Flag.class.getName(), "make it a record", "@JsonCreator");

    Codec<AnnotatedFlag> codec = CborCodec.evolving(AnnotatedFlag.class);
    byte[] bytes = codec.encode(new AnnotatedFlag(true));
    assertThat(codec.decode(bytes, 0, bytes.length).isOk()).isTrue();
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
