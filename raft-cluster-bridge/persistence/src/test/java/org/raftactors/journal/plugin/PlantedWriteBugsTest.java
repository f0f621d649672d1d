package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.raftactors.journal.testing.BuggyJournal;
import org.raftactors.planted.PlantedBug;

/** Leaves out each rule of writing in the real source, and expects the rule's test to fail. */
@Tag("release")
@Tag("planted")
class PlantedWriteBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("writes.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void test_fails_withoutItsRule(PlantedBug bug) throws Exception {
    String[] classAndMethod = bug.breaks().split("#", 2);
    Class<?> broken =
        BuggyJournal.with(bug).loadClass(getClass().getPackageName() + "." + classAndMethod[0]);
    Object instance = ReflectionSupport.newInstance(broken);
    var journal =
        ReflectionSupport.tryToReadFieldValue(broken.getDeclaredField("journal"), instance);
    var test = broken.getDeclaredMethod(classAndMethod[1]);
    test.setAccessible(true);

    try {
      assertThatThrownBy(() -> test.invoke(instance))
          .isInstanceOf(InvocationTargetException.class)
          .hasCauseInstanceOf(AssertionError.class)
          .cause()
          .hasMessageNotContaining("TimeoutException");
    } finally {
      ((AutoCloseable) Objects.requireNonNull(journal.get())).close();
    }
  }
}
