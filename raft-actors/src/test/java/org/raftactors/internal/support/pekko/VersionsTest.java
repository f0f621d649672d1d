package org.raftactors.internal.support.pekko;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.1.0",
        "1.2.1-vendor.3",
        "1.7.0+12-ec5b6764-SNAPSHOT",
        "0.0.0+26669-SNAPSHOT",
        "custom"
      })
  void pekko_isAcceptedSilently_withAnySuffix(String version) {
    assertThat(refusal(version, jackson("2.18.0"))).isEmpty();
    assertThat(Versions.warnings(pekko(version), jackson("2.18.0"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0.3", "1.0.3-vendor", "2.0.0-M4", "10.1.0"})
  void pekko_isRefused_ifOutsideTheRange(String version) {
    assertThat(refusal(version, jackson("2.14.3")))
        .contains(
            "Raft Actors supports Pekko 1.1 or a later 1.x, but this application has Pekko %s."
                .formatted(version));
  }

  @Test
  void laterMinorVersion_getsOnlyAWarning() {
    assertThat(refusal("1.100.0", jackson("2.30.0"))).isEmpty();
    assertThat(Versions.warnings(pekko("1.100.0"), jackson("2.30.0")))
        .singleElement()
        .asString()
        .contains("Pekko 1.100.0");
  }

  @Test
  void scalaBuilds_areRefused_ifMixedOrTooOld() {
    assertThat(new FoundPekko("1.7.0", Map.of("a", "3", "b", "3")).refusal()).isEmpty();
    assertThat(new FoundPekko("1.7.0", Map.of("a", "3", "b", "2.13")).refusal().orElseThrow())
        .endsWith("for Scala 2.13 (b) and 3 (a).");
    assertThat(new FoundPekko("1.7.0", Map.of("a", "2.12")).refusal().orElseThrow())
        .endsWith("Pekko 1.7.0 for Scala 2.12.");
  }

  @Test
  void scalaBuild_isReadFromAClassFile() {
    assertThat(FoundPekko.buildOf("Scala TASTY".getBytes(ISO_8859_1))).contains("3");
    assertThat(FoundPekko.buildOf("scala/Serializable ScalaSig".getBytes(ISO_8859_1)))
        .contains("2.12");
    assertThat(FoundPekko.buildOf("stripped".getBytes(ISO_8859_1))).isEmpty();
    assertThat(FoundPekko.HERE.builds().values()).hasSize(8).containsOnly("2.13"); // no cluster
  }

  @Test
  void jackson_isRefused_ifOlderThanItsPekkoNeeds() {
    assertThat(refusal("1.1.5", jackson("2.17.3"))).isEmpty();
    assertThat(refusal("1.1.5", jackson("2.16.1")).orElseThrow())
        .contains("supports Jackson 2.17 or", "has Jackson 2.16.1");
    assertThat(refusal("1.2.0", jackson("2.17.3")).orElseThrow())
        .contains("supports Jackson 2.18 or", "has Jackson 2.17.3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.21.6", FoundJackson.MISSING})
  void mixedJackson_isRefused_ifItFailsTheTrial(String cbor) {
    Map<String, String> versions = new TreeMap<>(jackson("2.19.2").versions());
    versions.put("jackson-dataformat-cbor", cbor);
    FoundJackson mixed = new FoundJackson(versions);

    assertThat(Versions.refusal(pekko("1.2.1"), mixed, () -> false).orElseThrow())
        .contains("2.19.2 (jackson-core, ", cbor + " (jackson-dataformat-cbor)");
    assertThat(Versions.refusal(pekko("1.2.1"), mixed, () -> true)).isEmpty();
    assertThat(Versions.warnings(pekko("1.2.1"), mixed)).hasSize(1);
  }

  @Test
  void ownJackson_isUniformAndPassesTheTrial() {
    assertThat(FoundJackson.HERE.isUniform()).isTrue();
    assertThat(FoundJackson.passesTrial()).isTrue();
  }

  @Test
  void readme_statesTheRangeOfTheCheck() throws IOException {
    assertThat(FoundPekko.HERE.version()).startsWith("1." + Versions.NEWEST_PEKKO + ".");
    assertThat(Files.readString(Path.of("../README.md")).replace('\n', ' '))
        .contains(
            "works with Pekko 1.%d.".formatted(FoundPekko.LOWEST_MINOR),
            "journal with Pekko 1.%d.".formatted(Versions.PEKKO_OF_JOURNAL),
            " and 1.%d.".formatted(Versions.NEWEST_PEKKO),
            "Jackson 2.%d or a later 2.x, or Jackson 2.%d with Pekko 1.%d."
                .formatted(
                    Versions.JACKSON, Versions.JACKSON_OF_LOWEST_PEKKO, FoundPekko.LOWEST_MINOR));
  }

  @Test
  void store_hasTheSameCheck() throws IOException {
    Path own = Path.of("src/main/java/org/raftactors/internal/support/pekko/FoundPekko.java");
    Path ofStore =
        Path.of("../raft-persistence-rocksdb/src/main/java/org/raftactors/persistence/rocksdb")
            .resolve("internal/pekko/FoundPekko.java");
    assertThat(
            Files.readString(ofStore)
                .replace("persistence.rocksdb.internal.pekko;", "internal.support.pekko;"))
        .isEqualTo(Files.readString(own));
  }

  private static Optional<String> refusal(String pekko, FoundJackson jackson) {
    return Versions.refusal(pekko(pekko), jackson, () -> true);
  }

  private static FoundPekko pekko(String version) {
    return new FoundPekko(version, Map.of("pekko-actor", "2.13"));
  }

  private static FoundJackson jackson(String version) {
    Map<String, String> versions = new TreeMap<>(FoundJackson.HERE.versions());
    versions.replaceAll((module, found) -> version);
    return new FoundJackson(versions);
  }
}
