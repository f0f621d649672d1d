package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Bodies whose tree would take many times their size. */
class JsonBodyTest {

  @Test
  void documentInPlaceOfAText_isRefusedBeforeItsTreeIsBuilt() {
    ByteString body = ByteString.fromString("{\"update\":[" + "{},".repeat(10_000) + "{}]}");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonBody.parse(body, Set.of("update")))
        .withMessageContaining("must be a flat object");
  }

  /** A parser that keeps the names of fields for later bodies returns the same object again. */
  @Test
  void nameOfAField_isNotKeptForLaterBodies() {
    ByteString body = ByteString.fromString("{\"update\":1}");

    assertThat(JsonBody.parse(body, Set.of("update")).fieldNames().next())
        .isNotSameAs(JsonBody.parse(body, Set.of("update")).fieldNames().next());
  }
}
