package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the reference of findings from the codes of {@code explain} and their Javadoc. */
class FindingsPageTest {

  private static final String PAGE =
      """
      # Findings of explain

      [`raft-admin explain`](monitoring.md) reports each problem as a *finding*, with a code, the details and a remedy.
      A code keeps its meaning, but later releases may add codes and change texts. Findings of one severity come in the order
      below, which puts causes before their consequences. [`Code`](%s) has the exact conditions, and
      [the routes' Javadoc](%s) has the fields of `--json`.

      %s
      """;

  @Test
  void page_explainsEveryCode() throws Exception {
    Path codes = Sources.only("explain/Code\\.java");
    String source = Files.readString(codes);
    StringBuilder rows = new StringBuilder();
    for (Object code : Sources.type("explain/Code").getEnumConstants()) {
      Matcher comment = Pattern.compile("/\\*\\*([^/]*)\\*/\\s*" + code + "[,;]").matcher(source);
      assertThat(comment.find()).as("%s has Javadoc", code).isTrue();
      String text =
          comment
              .group(1)
              .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
              .replaceAll("\\{@code ([^}]*)}", "`$1`")
              .strip();
      String word = code.toString().toLowerCase(Locale.ROOT).replace('_', '-');
      rows.append("- `%s`: %s\n".formatted(word, ReferencePage.firstSentence(text)));
    }
    String json = ReferencePage.linkTo(Sources.only("admin/http/package-info\\.java"));
    ReferencePage.check(
        "explain.md", getClass(), PAGE.formatted(ReferencePage.linkTo(codes), json, rows));
  }
}
