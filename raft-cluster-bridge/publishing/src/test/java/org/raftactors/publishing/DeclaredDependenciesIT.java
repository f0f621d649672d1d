package org.raftactors.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

/**
 * The published poms name what their jars use. This test asks {@code jdeps}, because Maven's {@code
 * dependency:analyze} cannot leave out the classes of the tests.
 */
@Tag("release")
@Tag("publishing")
class DeclaredDependenciesIT {

  @Test
  void poms_declareWhatTheirJarsUse() throws Exception {
    SoftAssertions all = new SoftAssertions();
    for (BuiltModule module : BuiltModule.libraries(Programs.PROJECT)) {
      String name = module.pom().artifact();
      List<String> used = artifactsUsedBy(module.jar(".jar"));
      all.assertThat(declared(module, "scope = 'compile'"))
          .as("the dependencies in the pom of %s", name)
          .containsAll(used);
      // Users never get an optional dependency, and jdeps does not see all annotations.
      all.assertThat(declared(module, "scope = 'compile' and not(optional = 'true')"))
          .as("the dependencies that %s passes on to its users", name)
          .filteredOn(artifact -> !artifact.equals("jspecify"))
          .isSubsetOf(used);
    }
    all.assertAll();
  }

  private static List<String> declared(BuiltModule module, String condition) throws Exception {
    Document pom =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(module.pom().xml())));
    String path = "/project/dependencies/dependency[" + condition + "]/artifactId";
    List<String> names = new ArrayList<>();
    XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluateExpression(path, pom, XPathNodes.class)
        .forEach(node -> names.add(node.getTextContent()));
    return names;
  }

  /**
   * This module's class path is that of an application with all artifacts. So an optional
   * dependency that no other dependency brings is reported as "not found".
   */
  private static List<String> artifactsUsedBy(Path jar) {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> entry.endsWith(".jar") && !Path.of(entry).endsWith(jar.getFileName()))
            .collect(Collectors.joining(File.pathSeparator));
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output);
    int status =
        ToolProvider.findFirst("jdeps")
            .orElseThrow()
            .run(out, out, "-summary", "--multi-release", "25", "-cp", classPath, jar.toString());
    assertThat(status).as(output.toString()).isZero();
    return output
        .toString()
        .lines()
        .filter(line -> line.contains(" -> "))
        .map(line -> Path.of(line.substring(line.indexOf(" -> ") + 4)).getFileName().toString())
        .filter(name -> !name.matches("(java|jdk)\\.[a-z.]+"))
        .map(name -> name.replaceFirst("-\\d.*\\.jar$", ""))
        .toList();
  }
}
