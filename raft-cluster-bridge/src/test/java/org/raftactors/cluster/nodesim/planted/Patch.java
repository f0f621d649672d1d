package org.raftactors.cluster.nodesim.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;

/** The production sources after some edits. Nothing is changed in the project's own files. */
public final class Patch {

  private static final Path OWN = Path.of("src/main/java/org/raftactors");
  private static final Path LIBRARY =
      Path.of(Files.exists(Path.of("../raft-actors")) ? ".." : "../..", "raft-actors").resolve(OWN);
  private static final Path STATE = Path.of("state").resolve(OWN);

  private final Map<String, String> sources = new TreeMap<>();

  /** Applies the edits in their order, and fails if a source is not what an edit expects. */
  public Patch(List<NodeBug.Edit> edits) throws IOException {
    for (NodeBug.Edit edit : edits) {
      String source = sources.get(edit.file());
      if (source == null) {
        source = Files.readString(moduleOf(edit.file()).resolve(edit.file()));
      }
      int at = source.indexOf(edit.original());
      assertThat(at >= 0 && at == source.lastIndexOf(edit.original()))
          .as("the text of a planted bug stands exactly once in its file: %s", edit)
          .isTrue();
      sources.put(edit.file(), source.replace(edit.original(), edit.replacement()));
    }
  }

  private static Path moduleOf(String file) {
    if (file.startsWith("state/")) {
      return STATE;
    }
    return file.startsWith("cluster/") || file.startsWith("journal/") ? OWN : LIBRARY;
  }

  /** Returns the paths of the changed files. */
  public List<String> files() {
    return List.copyOf(sources.keySet());
  }

  /** Runs a search in a copy of the code that has the edits, and returns its result. */
  public Object search(Class<? extends Callable<?>> search, Path directory) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader buggy = plant(directory)) {
      Thread.currentThread().setContextClassLoader(buggy);
      return ((Callable<?>) buggy.loadClass(search.getName()).getConstructor().newInstance())
          .call();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Compiles the changed files into a directory, and loads the class path anew on top of that. */
  public URLClassLoader plant(Path directory) throws IOException {
    String classPath = System.getProperty("java.class.path");
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "-parameters", "-cp", classPath, "-d", directory.toString()));
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = directory.resolve("sources").resolve(source.getKey());
      Files.createDirectories(file.getParent());
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(exitCode).as("the planted bugs compile: %s", errors).isZero();
    List<URL> places = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String place : classPath.split(File.pathSeparator, -1)) {
      places.add(Path.of(place).toUri().toURL());
    }
    URLClassLoader loader =
        new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    loader.setDefaultAssertionStatus(true);
    return loader;
  }
}
