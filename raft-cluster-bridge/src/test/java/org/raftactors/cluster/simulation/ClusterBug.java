package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.raftactors.cluster.system.Planner;

/**
 * A deliberate bug in the production code of this module.
 *
 * @param name says what goes wrong
 * @param breaks the promise by which schedules must find it
 * @param file source below the cluster's package
 * @param original text that stands there exactly once
 * @param replacement text that stands there instead
 */
record ClusterBug(String name, Promise breaks, String file, String original, String replacement) {

  private static final Path SOURCES = Path.of("src/main/java/org/raftactors/cluster");

  String source() throws IOException {
    String sound = Files.readString(SOURCES.resolve(file));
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
    return new ModuleFirst(directory.toUri().toURL(), home(Planner.class), home(Schedule.class));
  }

  private static URL home(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  @Override
  public String toString() {
    return name;
  }

  /** Takes no class of this module from its parent. */
  private static final class ModuleFirst extends URLClassLoader {
    ModuleFirst(URL... places) {
      super(places, ClusterBug.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("org.raftactors.cluster.")) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
      }
    }
  }
}
