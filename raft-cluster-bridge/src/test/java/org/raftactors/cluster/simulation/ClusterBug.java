package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.raftactors.cluster.placement.Planner;
import org.raftactors.core.RaftCore;
import org.raftactors.state.DiskMachine;

/**
 * A deliberate bug in the production code.
 *
 * @param name says what goes wrong
 * @param breaks the promise by which schedules must find it
 * @param file source below the cluster's package, or a source after {@link #LIBRARY} or {@link
 *     #STATE}
 * @param original text that stands there exactly once
 * @param replacement text that stands there instead
 */
record ClusterBug(String name, Promise breaks, String file, String original, String replacement) {

  private static final Path SOURCES = Path.of("src/main/java/org/raftactors/cluster");

  static final String LIBRARY = "../raft-actors/src/main/java/org/raftactors/";

  static final String STATE = "state/src/main/java/org/raftactors/state/";

  private boolean isInState() {
    return file.startsWith(STATE);
  }

  private boolean isInLibrary() {
    return file.startsWith(LIBRARY);
  }

  String source() throws IOException {
    String sound =
        Files.readString(isInLibrary() || isInState() ? Path.of(file) : SOURCES.resolve(file));
    assertThat(sound).as("%s in %s", name, file).containsOnlyOnce(original);
    return sound.replace(original, replacement);
  }

  /** Compiles the bug into a directory, and loads module and simulation anew on top of that. */
  URLClassLoader plant(Path directory) throws IOException {
    Path source = Files.writeString(directory.resolve(Path.of(file).getFileName()), source());
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                errors,
                errors,
                "-proc:none",
                "-parameters",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                directory.toString(),
                source.toString());
    assertThat(exitCode).as("%s compiles: %s", name, errors).isZero();
    if (isInState()) {
      return new ModuleFirst(
          "org.raftactors.",
          directory.toUri().toURL(),
          home(DiskMachine.class),
          home(Schedule.class));
    }
    return new ModuleFirst(
        isInLibrary() ? "org.raftactors." : "org.raftactors.cluster.",
        directory.toUri().toURL(),
        home(Planner.class),
        home(Schedule.class),
        home(RaftCore.class));
  }

  private static URL home(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  @Override
  public String toString() {
    return name;
  }

  /** Prefers its own places to its parent, for the classes below one package. */
  private static final class ModuleFirst extends URLClassLoader {
    private final String prefix;

    ModuleFirst(String prefix, URL... places) {
      super(places, ClusterBug.class.getClassLoader());
      this.prefix = prefix;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(prefix) || findResource(name.replace('.', '/') + ".class") == null) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
      }
    }
  }
}
