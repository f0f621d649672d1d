package org.raftactors.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** The sources with some bugs in them. They are edited and compiled in memory. */
public final class Patch {

  private final Map<Path, String> sources = new TreeMap<>();
  private final List<String> misfits = new ArrayList<>();
  private final List<PlantedBug> bugs;

  /** Applies the bugs in their order. */
  public Patch(List<PlantedBug> bugs) {
    this.bugs = bugs;
    bugs.forEach(bug -> bug.edits().forEach(edit -> apply(bug, edit)));
  }

  public static Patch of(PlantedBug... bugs) {
    return new Patch(List.of(bugs));
  }

  private void apply(PlantedBug bug, PlantedBug.Edit edit) {
    List<Path> files = Sources.endingWith(edit.file());
    int places = 0;
    for (Path file : files) {
      String source = sources.containsKey(file) ? sources.get(file) : Sources.read(file);
      for (int at = source.indexOf(edit.original());
          at >= 0 && at < source.length();
          at = source.indexOf(edit.original(), at + 1)) {
        places++;
        sources.put(file, source.replace(edit.original(), edit.replacement()));
      }
    }
    if (files.isEmpty()) {
      misfits.add("%s: there is no file %s".formatted(bug, edit.file()));
    } else if (places != 1) {
      misfits.add(
          "%s: %s has this text %d times instead of once: %s"
              .formatted(bug, edit.file(), places, edit.original()));
    }
  }

  /** Describes each edit that does not fit its source. */
  List<String> misfits() {
    return List.copyOf(misfits);
  }

  /** Loads the classes with the chosen names anew, with the bugs, and shares all other classes. */
  public BuggyCode load(Predicate<String> isLoadedAnew) {
    assertThat(misfits).as("the edits that do not fit their sources").isEmpty();
    Map<String, byte[]> changed = sources.isEmpty() ? Map.of() : compile();
    assertThat(changed.keySet())
        .as("the classes of %s are loaded anew", bugs)
        .allMatch(isLoadedAnew);
    return new BuggyCode(changed, isLoadedAnew);
  }

  /** Runs a search in a copy of the whole class path that has the bugs, and returns its result. */
  public Object search(Class<? extends Callable<?>> search) throws Exception {
    try (BuggyCode buggy = load(name -> true)) {
      return buggy.asContext(
          () ->
              ((Callable<?>) buggy.loadClass(search.getName()).getConstructor().newInstance())
                  .call());
    }
  }

  private Map<String, byte[]> compile() {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Map<String, ByteArrayOutputStream> classes = new HashMap<>();
    List<JavaFileObject> files = new ArrayList<>();
    sources.forEach((name, text) -> files.add(new Source(name, text)));
    StringWriter errors = new StringWriter();
    List<String> options =
        List.of(
            "-proc:none",
            "-nowarn",
            "-parameters",
            "-classpath",
            System.getProperty("java.class.path"));
    try (JavaFileManager manager =
        new MemoryFiles(compiler.getStandardFileManager(null, null, null), classes)) {
      boolean compiled = compiler.getTask(errors, manager, null, options, null, files).call();
      assertThat(compiled).as("%s compiles:%n%s", bugs, errors).isTrue();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compile " + bugs, e);
    }
    Map<String, byte[]> bytes = new HashMap<>();
    classes.forEach((name, content) -> bytes.put(name, content.toByteArray()));
    return bytes;
  }

  /** A source in memory. */
  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(Path file, String text) {
      super(file.toUri(), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  /** Keeps what the compiler writes. */
  private static final class MemoryFiles extends ForwardingJavaFileManager<JavaFileManager> {
    private final Map<String, ByteArrayOutputStream> classes;

    MemoryFiles(JavaFileManager standard, Map<String, ByteArrayOutputStream> classes) {
      super(standard);
      this.classes = classes;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      classes.put(name, out);
      return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
        @Override
        public OutputStream openOutputStream() {
          return out;
        }
      };
    }
  }
}
