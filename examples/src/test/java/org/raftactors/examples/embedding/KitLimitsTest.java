package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.embedding.Sizes.Make;
import org.raftactors.examples.embedding.Sizes.Text;
import org.raftactors.examples.embedding.Sizes.Value;
import org.raftactors.state.MachineTestKit;

/** The test kit refuses the values and keys that a node with the same settings refuses. */
class KitLimitsTest {

  private static final Make COUNT = new Make("k", "count", 0, 0);

  @Test
  void kit_takesTheStartersLimits(@TempDir Path classes) throws IOException {
    Files.writeString(
        classes.resolve("application.conf"),
        Files.readString(Path.of("wallet/src/main/resources/wallet.conf"))
            + "\nhttp-host = ${VARIABLE_OF_PRODUCTION}");
    var kit = kitWith(classes).deploy(Sizes.CODECS, new Sizes());
    Make deep = Make.carrying(Value.of(64, 0));

    assertThatThrownBy(() -> kit.run(deep)).hasMessageContaining("max-depth = 64");
    assertThatThrownBy(() -> kit.query(deep)).hasMessageContaining("max-depth = 64");
    for (String verb : Sizes.VERBS) {
      assertThatThrownBy(() -> kit.run(new Make("k", verb, 65, 0)))
          .hasMessageContaining("max-depth = 64");
    }
    assertThatThrownBy(() -> kit.run(new Make("k".repeat(257), "nothing", 1, 0)))
        .hasMessageContaining("max-key-bytes allows 256");
    assertThatThrownBy(() -> kit.run(new Make("k", "address", 1, 257)))
        .hasMessageContaining("max-key-bytes allows 256");
    assertThat(kit.query(COUNT)).isEqualTo(new Text("0"));
    assertThat(kit.query(new Make("k", "make", 1000, 0)).levels()).isEqualTo(1000);
  }

  @Test
  void kit_takesDeepValuesButNoLargeOnes_byDefault() {
    var kit = MachineTestKit.of(Sizes.CODECS, new Sizes());

    for (String verb : Sizes.VERBS) {
      assertThatThrownBy(() -> kit.run(new Make("k", verb, 1, 6 << 20)))
          .hasMessageMatching(".*(4 MiB|64 KiB|at most \\d+).*");
      assertThatThrownBy(() -> kit.run(new Make("k", verb, 100_000, 0)))
          .hasMessageContaining("more than 1000 levels");
    }
    assertThat(kit.query(COUNT)).isEqualTo(new Text("0"));
    Sizes.VERBS.forEach(verb -> kit.run(new Make("k", verb, 999, 0)));
    assertThat(kit.query(new Make("k", "get", 0, 0)).levels()).isEqualTo(999);
  }

  private static MachineTestKit<Make, Make, Value> kitWith(Path classes) throws IOException {
    Thread thread = Thread.currentThread();
    ClassLoader usual = thread.getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, usual)) {
      thread.setContextClassLoader(loader);
      return MachineTestKit.of(Sizes.CODECS, new Sizes());
    } finally {
      thread.setContextClassLoader(usual);
    }
  }
}
