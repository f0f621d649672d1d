package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;

/** Shows that the model of streams can fail. {@code -Dplanted.all=true} runs every bug. */
@Tag("release")
@Tag("planted")
class PlantedStreamBugsTest {
  private static final String PACKAGE = "org.raftactors.internal.commands.stream.";

  @Test
  void plantedBugs_areFoundByTheModel() throws ReflectiveOperationException {
    List<PlantedBug> bugs = PlantedBug.in("streams.txt");
    assertThat(isFound(Patch.of())).isFalse();
    List<PlantedBug> missed = new ArrayList<>();
    for (PlantedBug bug : Boolean.getBoolean("planted.all") ? bugs : bugs.subList(0, 1)) {
      if (!isFound(Patch.of(bug))) {
        missed.add(bug);
      }
    }
    assertThat(missed).isEmpty();
  }

  private static boolean isFound(Patch patch) throws ReflectiveOperationException {
    Class<?> tests =
        patch.load(name -> name.startsWith(PACKAGE)).loadClass(PACKAGE + "StreamModelTest");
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
