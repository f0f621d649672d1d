package org.raftactors.examples.internals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No locale shapes a text that a program reads, in the libraries, the examples or the scripts. */
class LocaleTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** These programs read or write numbers, letters or dates by the locale. */
  private static final Pattern LOCAL_PROGRAM =
      Pattern.compile(
          "(?<!LC_ALL=C )(?<![\\w-])(awk |sort\\b|date [^|)]*\\+%|tr [^|]*\\[:(upper|lower):)");

  @Test
  @Tag("long")
  void sources_formatNoTextForProgramsByTheLocale() throws IOException {
    List<Path> sources = files(ROOT, ".*/src/main/java/.*\\.java");

    assertThat(sources).hasSizeGreaterThan(500);
    assertThat(String.join("\n", usesIn(sources)))
        .as("write %s instead of %d, or pass Locale.ROOT")
        .isEmpty();
  }

  @Test
  void check_findsEachKind(@TempDir Path folder) throws IOException {
    String source =
        """
        class A {
          static final String URL = "/a?partition=" + "%d";
          void line(String pattern, Object... all) { out.printf(pattern, all); }
          void wrong() {
            URL.formatted(1);
            String.format("%06d.log", 1);
            "Run `cancel %d` now.".formatted(1);
            "Add --partition %d to it".formatted(1);
            numbers.map("part-%d"::formatted);
            line("<rect x='%.1f' y='1'/>", 1.0);
            text.toLowerCase();
            DateTimeFormatter.ofPattern("MMM");
            new DecimalFormat("0");
          }
          void right() {
            "It has %d rows.".formatted(1);
            "/a?partition=%s&at=%x".formatted(1, 2);
            String.format(Locale.ROOT, "%06d.log", 1);
            text.toLowerCase(Locale.ROOT);
          }
        }
        """;

    assertThat(usesIn(List.of(Files.writeString(folder.resolve("A.java"), source)))).hasSize(9);
  }

  @Test
  void scripts_runNoProgramByTheLocale() throws IOException {
    List<String> found = new ArrayList<>();
    for (String folder : List.of("bin", "tools/bin", "deploy", "kubernetes")) {
      for (Path script : files(ROOT.resolve("examples").resolve(folder), ".*/([^./]+|.*\\.sh)")) {
        Files.readAllLines(script).stream()
            .filter(line -> !line.strip().startsWith("#") && LOCAL_PROGRAM.matcher(line).find())
            .forEach(line -> found.add(script.getFileName() + ": " + line));
      }
    }

    assertThat(found).as("write LC_ALL=C in front of the program").isEmpty();
  }

  private static List<String> usesIn(List<Path> sources) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    List<String> uses = new ArrayList<>();
    try (var files = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      for (var unit :
          ((JavacTask) compiler.getTask(null, files, null, null, null, units)).parse()) {
        uses.addAll(LocaleUses.in(unit));
      }
    }
    return uses;
  }

  /** Leaves out the folders in which other tests and builds may be changing files. */
  private static List<Path> files(Path folder, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.list(folder)) {
      for (Path each : all.toList()) {
        if (Files.isDirectory(each)) {
          boolean isSource = !each.getFileName().toString().matches("target|data|\\..*");
          found.addAll(isSource ? files(each, pattern) : List.of());
        } else if (each.toString().replace('\\', '/').matches(pattern)) {
          found.add(each);
        }
      }
    }
    return found;
  }
}
