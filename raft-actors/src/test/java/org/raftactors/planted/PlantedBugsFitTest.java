package org.raftactors.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists the planted bugs of all modules that an edit of the sources has left behind. */
class PlantedBugsFitTest {

  @Test
  void everyBug_fitsItsSource() throws IOException {
    List<String> misfits = new ArrayList<>();
    for (Path suite : suites()) {
      List<PlantedBug> bugs = PlantedBug.read(suite);
      assertThat(bugs).as("%s", suite).isNotEmpty().map(PlantedBug::name).doesNotHaveDuplicates();
      Stream<Patch> patches =
          bugs.stream().anyMatch(PlantedBug::hasSwitch)
              ? Stream.of(new Patch(bugs))
              : bugs.stream().map(Patch::of);
      patches.forEach(patch -> patch.misfits().forEach(each -> misfits.add(suite + ": " + each)));
    }

    assertThat(misfits)
        .withFailMessage("Adapt these planted bugs:%n%s", String.join("\n", misfits))
        .isEmpty();
  }

  @Test
  void patch_listsEveryMisfitAndCannotBeLoaded() {
    Patch patch =
        Patch.of(
            deletion("gone", "Gone.java", "class"),
            deletion("changed", "RaftCore.java", "goto"),
            deletion("ambiguous", "RaftCore.java", "import"));

    assertThat(patch.misfits())
        .satisfiesExactly(
            misfit -> assertThat(misfit).isEqualTo("gone: there is no file Gone.java"),
            misfit -> assertThat(misfit).startsWith("changed: RaftCore.java has this text 0 times"),
            misfit -> assertThat(misfit).startsWith("ambiguous: "));
    assertThatThrownBy(() -> patch.load(name -> true)).hasMessageContaining("do not fit");
  }

  private static PlantedBug deletion(String name, String file, String text) {
    return PlantedBug.parse(List.of(name, "breaks: nothing", "file: " + file, "-" + text));
  }

  private static List<Path> suites() throws IOException {
    List<Path> suites = new ArrayList<>();
    for (Path module : Sources.MODULES) {
      if (Files.exists(module.resolve(PlantedBug.FOLDER))) {
        try (Stream<Path> found = Files.list(module.resolve(PlantedBug.FOLDER))) {
          suites.addAll(found.sorted().toList());
        }
      }
    }
    assertThat(suites).isNotEmpty();
    return suites;
  }
}
