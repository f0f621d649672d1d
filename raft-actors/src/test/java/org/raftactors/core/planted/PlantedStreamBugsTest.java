package org.raftactors.core.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that the model of streams can fail. {@code -Dplanted.all=true} runs every bug. */
class PlantedStreamBugsTest {
  private static final String PACKAGE = "org.raftactors.stream.";

  @Test
  void plantedBugs_areFoundByTheModel() throws ReflectiveOperationException {
    List<PlantedBug> bugs = PlantedBug.in(Path.of("src/test/resources/planted-stream-bugs"));
    bugs.forEach(BuggyCore::sources);
    PlantedBug.Edit any = bugs.get(0).edits().get(0);
    var unchanged = new PlantedBug.Edit(any.file(), any.original(), any.original());
    assertThat(isFound(new PlantedBug("no-bug", "nothing", List.of(unchanged)))).isFalse();
    List<PlantedBug> missed = new ArrayList<>();
    for (PlantedBug bug : Boolean.getBoolean("planted.all") ? bugs : bugs.subList(0, 1)) {
      if (!isFound(bug)) {
        missed.add(bug);
      }
    }
    assertThat(missed).isEmpty();
  }

  private static boolean isFound(PlantedBug bug) throws ReflectiveOperationException {
    Class<?> tests = BuggyCore.with(bug, List.of(PACKAGE)).loadClass(PACKAGE + "StreamModelTest");
    var constructor = tests.getDeclaredConstructor();
    constructor.setAccessible(true);
    for (Method method : tests.getDeclaredMethods()) {
      if (method.isAnnotationPresent(Test.class)) {
        method.setAccessible(true);
        try {
          method.invoke(constructor.newInstance());
        } catch (InvocationTargetException e) {
          if (e.getCause() instanceof AssertionError) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
