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
    String note = "<!-- This page is generated. Edit its sources, and then run: %s -->\n";
    compare(
        Path.of(MANUAL, name), test, text.stripTrailing() + "\n\n" + note.formatted(command(test)));
  }

  /** Returns the first sentence of a text, which is all that a page prints of a description. */
  static String firstSentence(String text) {
    return text.split("(?<=\\.) ", 2)[0];
  }

  /** Returns the target of a link from a page of the manual to a file of the project. */
  static String linkTo(Path file) {
    return "../" + project().relativize(file).toString().replace('\\', '/');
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
