package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageTest {

  private static final List<String> FILES =
      List.of(
          "data/000007.log",
          "data/000000000003.segment",
          "data/000005.sst",
          "data/snapshots/c/1/2/7-1.snapshot");

  @TempDir Path home;

  private byte[] write(String file) throws IOException {
    byte[] content = new byte[5_000];
    new Random(file.hashCode()).nextBytes(content);
    Path path = home.resolve(file);
    Files.createDirectories(path.getParent());
    Files.write(path, content);
    return content;
  }

  @Test
  void strike_changesExactlyTheFilesThatItReports() throws IOException {
    Set<String> struck = new HashSet<>();
    for (long seed = 0; seed < 50; seed++) {
      byte[] other = write("data/MANIFEST-000004");
      for (String file : FILES) {
        write(file);
      }
      List<String> done =
          Damage.strike(home, new Random(seed)).stream().map(String::valueOf).toList();
      assertThat(done).as("seed %s", seed).isNotEmpty();
      for (String file : FILES) {
        boolean named = done.stream().anyMatch(text -> text.startsWith(file + " "));
        byte[] now = Files.readAllBytes(home.resolve(file));
        boolean changed = !Arrays.equals(now, write(file));
        // Two of one kind may cancel each other out, if they hit the same bit: not with these
        // seeds.
        assertThat(changed).as("seed %s: %s", seed, done).isEqualTo(named);
        if (named) {
          struck.add(file);
        }
      }
      assertThat(home.resolve("data/MANIFEST-000004")).hasBinaryContent(other);
    }
    assertThat(struck).containsExactlyInAnyOrderElementsOf(FILES);
  }

  /** Writes a recycled segment whose first two blocks hold frames, and a spare segment. */
  private byte[] writeSegments() throws IOException {
    ByteBuffer blocks = ByteBuffer.allocate(64 * 4096).putLong(0, 3).putLong(4096, 3);
    Files.write(home.resolve("000000000004.segment"), blocks.array());
    Files.write(home.resolve("000000000003.segment"), blocks.putLong(2 * 4096, 1).array());
    return blocks.array();
  }

  @Test
  void strike_alwaysHitsTheFramesOfASegment() throws IOException {
    for (long seed = 0; seed < 30; seed++) {
      byte[] before = writeSegments();
      Damage.strike(home, new Random(seed));
      byte[] after = Files.readAllBytes(home.resolve("000000000003.segment"));
      assertThat(Arrays.mismatch(before, after)).as("seed %s", seed).isBetween(0, 2 * 4096 - 1);
    }
  }

  @Test
  void undo_putsTheOriginalBack_unlessTheFileHasChanged() throws IOException {
    Path segment = home.resolve("000000000003.segment");
    byte[] before = writeSegments();
    List<Damage.Wound> wounds = Damage.strike(home, new Random(1));
    for (int i = wounds.size() - 1; i >= 0; i--) {
      assertThat(wounds.get(i).undo()).isTrue();
    }
    assertThat(segment).hasBinaryContent(before);

    Damage.Wound wound = Damage.strike(home, new Random(2)).get(0);
    Files.write(segment, new byte[] {1});
    assertThat(wound.undo()).isFalse();
    assertThat(segment).hasBinaryContent(new byte[] {1});
  }

  @Test
  void strike_reportsNothing_withoutFiles() throws IOException {
    assertThat(Damage.strike(home, new Random(1))).isEmpty();
  }
}
