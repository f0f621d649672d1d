package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a generated page of the manual current. A test generates the text, and this class compares
 * it with the page. With {@code -Dreference.update=true}, it rewrites the page instead.
 */
public final class ReferencePage {

  private static final String UPDATE = "reference.update";
  private static final String MANUAL = "src-docs";

  private ReferencePage() {}

  /** Returns the root folder of the project, whichever module the test runs in. */
  public static Path project() {
    Path start = Path.of("").toAbsolutePath();
    for (Path folder = start; folder != null; folder = folder.getParent()) {
      if (Files.isDirectory(folder.resolve(MANUAL))) {
        return folder;
      }
    }
    throw new IllegalStateException("no folder above " + start + " contains " + MANUAL);
  }

  /**
   * Fails unless a page has the given text, followed by a comment that says how to update it.
   *
   * @param name the file name in {@code src-docs}, such as {@code commands.md}
   * @param test the test that generates the page
   * @param text the whole page, as the sources give it today
   */
  public static void check(String name, Class<?> test, String text) throws IOException {
    Path file = Path.of(MANUAL, name);
    compare(file, test, "%s\n\n%s".formatted(text.stripTrailing(), note("page", test)));
  }

  /** Does the same for one table of a page, which is found by its first line. */
  static void checkTable(String name, Class<?> test, String table) throws IOException {
    Path file = Path.of(MANUAL, name);
    String page = Files.readString(project().resolve(file));
    String head = table.lines().findFirst().orElseThrow();
    String note = note("table", test);
    assertThat(page).containsSubsequence(head, note);
    compare(
        file,
        test,
        page.substring(0, page.indexOf(head)) + table + "\n" + page.substring(page.indexOf(note)));
  }

  private static String note(String part, Class<?> test) {
    return "<!-- This %s is generated. Edit its sources, and then run: %s -->\n"
        .formatted(part, command(test));
  }

  private static String command(Class<?> test) {
    return ".ci/run-test %s -D%s=true".formatted(test.getSimpleName(), UPDATE);
  }

  private static void compare(Path file, Class<?> test, String expected) throws IOException {
    Path page = project().resolve(file);
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(page, expected);
    }
    assertThat(page)
        .as("%s must match its sources. To rewrite it, run: %s", file, command(test))
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(expected);
  }
}
