package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.released.ApiList;
import org.raftactors.examples.released.ApiList.Source;

/** Draws the imports between the internal packages, and checks that none of them leads upwards. */
class ImportsPageTest {

  private static final String ROOT = "org.raftactors.";

  private static final String INTRODUCTION =
      """
      # Imports between the packages

      This page is for you if you change Raft Actors, and want to know which packages a class may use. It has one picture for each
      [layer](architecture.md#the-layers) with several packages, and one for each other module with several internal packages.

      An arrow leads from a package to one that it imports, and is left out if a longer way leads there too. The packages of a layer may also
      import all lower layers. No import leads upwards, so you can read the packages from the bottom up, and move a shared class down.
      The API is not drawn, because it both calls these packages and supplies types to them.
      """;

  /** The packages that have a picture of their parts, in the order of the page. */
  private static final List<String> PICTURES =
      List.of(
          "cluster.internal.operations",
          "cluster.internal.runtime",
          "cluster.internal.client",
          "cluster.internal.map",
          "cluster.internal.support",
          "internal.offline",
          "internal.actor",
          "internal.commands",
          "internal.network",
          "internal.support",
          "internal.core",
          "state.internal",
          "persistence.rocksdb.internal",
          "journal.internal",
          "admin.internal");

  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?org\\.raftactors\\.([a-z0-9.]+)\\.[A-Z]");

  /** For each internal package, the other packages that it imports. */
  private static final Map<String, Set<String>> IMPORTS = imports();

  @Test
  void imports_neverLeadBackToTheirPackage() {
    assertThat(IMPORTS.keySet())
        .contains("internal.core", "cluster.internal.node")
        .filteredOn(name -> below(name).contains(name))
        .as("packages in a cycle; move the shared class down, or name it in full in a comment")
        .isEmpty();
  }

  @Test
  void page_matchesTheImports() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    PICTURES.forEach(parent -> page.append(picture(parent)));
    ReferencePage.check("imports.md", ImportsPageTest.class, page.toString());
  }

  private static String picture(String parent) {
    List<String> parts =
        IMPORTS.keySet().stream().filter(name -> (name + ".").startsWith(parent + ".")).toList();
    assertThat(parts).as("the packages of " + parent).hasSizeGreaterThan(1);
    StringBuilder text = new StringBuilder();
    text.append("\n## `").append(ROOT).append(parent).append("`\n\n```mermaid\nflowchart TD\n");
    for (String part : parts) {
      text.append("  %s[\"%s\"]".formatted(id(part, parent), label(part, parent)));
      List<String> used = parts.stream().filter(importsOf(part)::contains).toList();
      List<String> direct =
          used.stream()
              .filter(name -> used.stream().noneMatch(other -> below(other).contains(name)))
              .map(name -> id(name, parent))
              .toList();
      text.append(direct.isEmpty() ? "" : " --> " + String.join(" & ", direct)).append('\n');
    }
    return text.append("```\n").toString();
  }

  /** Begins with a letter of its own, so that no package is taken for a keyword of Mermaid. */
  private static String id(String name, String parent) {
    return "p" + name.substring(parent.length()).replace('.', '_');
  }

  private static String label(String name, String parent) {
    return name.substring(name.equals(parent) ? parent.lastIndexOf('.') + 1 : parent.length() + 1);
  }

  /** Returns the packages that a package imports, directly or through other internal packages. */
  private static Set<String> below(String name) {
    Set<String> found = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(importsOf(name));
    while (!open.isEmpty()) {
      String next = open.pop();
      if (found.add(next)) {
        open.addAll(importsOf(next));
      }
    }
    return found;
  }

  private static Set<String> importsOf(String name) {
    return IMPORTS.getOrDefault(name, Set.of());
  }

  private static Map<String, Set<String>> imports() {
    Map<String, Set<String>> imports = new TreeMap<>();
    for (Source source : ApiList.sources()) {
      if (source.name().contains(".internal.") && !source.name().endsWith(".package-info")) {
        String name = source.packageName().substring(ROOT.length());
        Set<String> used = imports.computeIfAbsent(name, any -> new TreeSet<>());
        IMPORT.matcher(source.text()).results().forEach(found -> used.add(found.group(1)));
        used.remove(name); // A class may import a nested type of its own package.
      }
    }
    return imports;
  }
}
