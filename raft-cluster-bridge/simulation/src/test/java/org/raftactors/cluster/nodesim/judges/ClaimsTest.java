package org.raftactors.cluster.nodesim.judges;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A new kind of finding needs a rule by which the simulation can tell that the finding is false.
 */
class ClaimsTest {

  @Test
  void everyCode_hasARuleOfTruth() throws ClassNotFoundException {
    List<String> codes =
        Stream.of(
                Class.forName("org.raftactors.cluster.internal.runtime.explain.Code")
                    .getEnumConstants())
            .map(code -> code.toString().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();

    assertThat(codes).contains("no-majority");
    assertThat(codes)
        .filteredOn(code -> !Claims.hasARuleFor(code))
        .as("codes without a rule in Claims")
        .isEmpty();
    assertThat(Claims.hasARuleFor("a-new-code")).isFalse();
  }
}
