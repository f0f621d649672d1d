package org.raftactors.internal.core.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.testkit.simulation.Simulation;
import org.raftactors.testkit.simulation.check.Violation;
import org.raftactors.testkit.simulation.plan.Plan;

/**
 * The tests of the core as plain calls, so that they can be played against a core with a planted
 * bug, in a class loader of its own: scripts, rule tests, and random schedules.
 */
public final class SafetyNet {

  private static final Path SCRIPTS = Path.of("src", "test", "resources", "scripts");
  private static final Path TESTS = Path.of("src", "test", "java");
  private static final List<String> PLAIN_TESTS =
      List.of(
          "org/raftactors/internal/core/rules",
          "org/raftactors/internal/core/PendingProposalsTest.java",
          "org/raftactors/internal/core/ReadRoundsTest.java",
          "org/raftactors/internal/core/log",
          "org/raftactors/internal/core/membership",
          "org/raftactors/internal/core/write");

  private SafetyNet() {}

  /**
   * Plays the scripts.
   *
   * @param most maximum number of scripts to find
   * @return those that do not print what they should
   */
  public static List<String> redScripts(int most) {
    return files(SCRIPTS, ".txt").stream()
        .filter(path -> fails(() -> playScript(path)) != null)
        .limit(most)
        .map(path -> SCRIPTS.relativize(path).toString().replace('\\', '/').replace(".txt", ""))
        .toList();
  }

  /**
   * Plays one script to its end, whatever it prints.
   *
   * @param script its path below the folder of scripts
   * @return the violation that stops it, or null
   */
  public static @Nullable String violationIn(String script) {
    return fails(() -> new ScriptFile(SCRIPTS.resolve(script)).actual());
  }

  private static void playScript(Path path) {
    ScriptFile script = new ScriptFile(path);
    Require.that(script.actual().equals(script.expected()), "%s prints something else", path);
  }

  /**
   * Runs the plain tests of the rules, the waiting requests, the log and the quorum.
   *
   * @param most maximum number of classes to find
   * @return the classes that have a failing one
   */
  public static List<String> redRules(int most) {
    return PLAIN_TESTS.stream()
        .flatMap(place -> files(TESTS.resolve(place), "Test.java").stream())
        .filter(path -> fails(() -> runTests(path)) != null)
        .limit(most)
        .map(path -> path.getFileName().toString().replace(".java", ""))
        .toList();
  }

  private static void runTests(Path path) throws Exception {
    String relative = TESTS.relativize(path).toString().replace(".java", "");
    String className = relative.replace(path.getFileSystem().getSeparator(), ".");
    Class<?> test = Class.forName(className, true, SafetyNet.class.getClassLoader());
    Constructor<?> constructor = test.getDeclaredConstructor();
    constructor.setAccessible(true);
    Method[] methods = test.getDeclaredMethods();
    Arrays.sort(methods, (a, b) -> a.getName().compareTo(b.getName()));
    for (Method method : methods) {
      if (method.isAnnotationPresent(Test.class)) {
        method.setAccessible(true);
        method.invoke(constructor.newInstance());
      }
    }
  }

  /**
   * Simulates schedules until one fails, each as it is, with leases and tokens, and with sleep.
   *
   * @param count maximum number of schedules
   * @return the seed of the failing one and what it violates, or nothing
   */
  public static List<String> redSchedule(int count) {
    for (long seed = 1; seed <= count; seed++) {
      long one = seed;
      String violated = fails(() -> simulate(one));
      if (violated != null) {
        return List.of(Long.toString(seed), violated);
      }
    }
    return List.of();
  }

  private static void simulate(long seed) {
    Plan plain = Plan.drawPlain(seed);
    for (Plan plan : List.of(plain, plain.withCheapReads(), plain.withSleep())) {
      Violation violation = Simulation.run(plan).violation();
      if (violation != null) {
        throw violation;
      }
    }
  }

  private interface Body {
    void run() throws Exception;
  }

  /** Runs a body; returns the first line of its failure, or null if it does not fail. */
  @SuppressWarnings("IllegalCatch")
  private static @Nullable String fails(Body body) {
    try {
      body.run();
      return null;
    } catch (InvocationTargetException e) {
      return firstLine(e.getTargetException());
    } catch (Exception | AssertionError | StackOverflowError e) {
      return firstLine(e);
    }
  }

  private static String firstLine(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    String kind =
        failure instanceof AssertionError ? "" : failure.getClass().getSimpleName() + ": ";
    return kind + message.lines().findFirst().orElse("");
  }

  private static List<Path> files(Path root, String ending) {
    try (Stream<Path> found = Files.walk(root)) {
      return found.filter(path -> path.toString().endsWith(ending)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + root, e);
    }
  }
}
