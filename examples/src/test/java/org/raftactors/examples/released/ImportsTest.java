package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.released.ApiList.Source;

/** Checks that the imports between the internal packages of all modules form no cycle. */
class ImportsTest {

  private static final String ROOT = "org.raftactors.";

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
