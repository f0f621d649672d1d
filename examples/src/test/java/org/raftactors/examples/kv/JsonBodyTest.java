package org.raftactors.examples.kv;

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
}
