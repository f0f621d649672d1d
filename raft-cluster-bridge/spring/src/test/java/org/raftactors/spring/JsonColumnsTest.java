package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.DayOfWeek;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code OutsideApplicationIT} runs the choice with Hibernate. */
class JsonColumnsTest {

  record Tree(JsonNode data) {}

  record Nested(Map<String, List<? extends Tree>[]> data) {}

  record Custom(@JsonSerialize(using = ToStringSerializer.class) long amount) {}

  sealed interface Payment {}

  @JsonNaming(SnakeCaseStrategy.class)
  record Card(String lastDigits) implements Payment {}

  record Order(Payment payment) {}

  static class Base<T> {
    List<T> values = List.of();
  }

  static final class Derived extends Base<Custom> {}

  record Plain<T extends Comparable<T>>(
      @JsonProperty("n") int number, T any, DayOfWeek day, List<Plain<T>> others) {
    static final ObjectMapper FOR_SOMETHING_ELSE = new ObjectMapper();
  }

  @ParameterizedTest
  @ValueSource(classes = {Tree.class, Nested.class, Custom.class, Order.class, Derived.class})
  void entityThatJackson3WouldMisread_keepsJackson2(Class<?> entity) {
    assertThat(JsonColumns.usesJackson2(entity)).isTrue();
  }

  @Test
  void otherEntity_keepsJackson3() {
    assertThat(JsonColumns.usesJackson2(Plain.class)).isFalse();
  }
}
