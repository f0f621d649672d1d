package org.raftactors.journal.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.raftactors.journal.machine.Slices;

/** A rule, and the edit of a source file that breaks it. */
public record Bug(String rule, String file, String original, String replacement) {

  private static final String PACKAGE = "org.raftactors.journal.";
  private static final int MOST_RUNS = 1000;

  /**
   * Compiles the edited file into the folder, and calls the model's static method {@code run} with
   * one seed after the other. Gives what the first failing run has thrown.
   */
  public Optional<Throwable> plantIn(Class<?> model, Path folder)
      throws IOException, ReflectiveOperationException {
    Method run = load(model, folder).getMethod("run", long.class);
    for (long seed = 0; seed < MOST_RUNS; seed++) {
      try {
        run.invoke(null, seed);
      } catch (InvocationTargetException e) {
        return Optional.ofNullable(e.getCause());
      }
    }
    return Optional.empty();
  }

  /** Compiles the edited file into the folder, and loads a class of the journal again with it. */
  public Class<?> load(Class<?> type, Path folder) throws IOException, ClassNotFoundException {
    compile(this, folder);
    return new Loader(folder).loadClass(type.getName());
  }

  @Override
  public String toString() {
    return rule;
  }

  private static void compile(Bug bug, Path folder) throws IOException {
    String tree = bug.file.contains("Model") ? "test" : "main";
    Path original = Path.of("src", tree, "java/org/raftactors/journal", bug.file + ".java");
    String source = Files.readString(original);
    assertThat(source).containsOnlyOnce(bug.original);
    Path changed = folder.resolve(original.getFileName());
    Files.writeString(changed, source.replace(bug.original, bug.replacement));
    String[] arguments = {
      "-proc:none",
      "-nowarn",
      "-cp",
      System.getProperty("java.class.path"),
      "-d",
      folder.toString(),
      changed.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  /** Loads the journal's classes again, and prefers those in a folder. */
  private static final class Loader extends ClassLoader {
    private final Path folder;

    Loader(Path folder) {
      super(Loader.class.getClassLoader());
      this.folder = folder;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      // Slices is shared, since finding its keys takes a while.
      if (!name.startsWith(PACKAGE) || name.equals(Slices.class.getName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      String file = name.replace('.', '/') + ".class";
      Path changed = folder.resolve(file);
      try (InputStream in =
          Files.exists(changed) ? Files.newInputStream(changed) : getResourceAsStream(file)) {
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
