package org.raftactors.publishing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A module that is published, as Maven's phase {@code verify} has left it.
 *
 * @param target the module's folder {@code target}
 * @param pom its pom without a parent
 */
record BuiltModule(Path target, Pom pom) {

  private static final String BOM = "raft-cluster-bridge/publishing/bom";

  /** Returns the BOM of a project. */
  static BuiltModule bom(Path project) throws IOException {
    return read(project.resolve(BOM));
  }

  /** Returns the modules that the BOM lists. */
  static List<BuiltModule> libraries(Path project) throws IOException {
    List<String> listed =
        bom(project).pom().texts("dependencyManagement/dependencies/dependency/artifactId");
    List<BuiltModule> modules = new ArrayList<>();
    for (String folder : Pom.read(project.resolve("pom.xml")).texts("modules/module")) {
      if (listed.contains(Pom.read(project.resolve(folder).resolve("pom.xml")).artifact())) {
        modules.add(read(project.resolve(folder)));
      }
    }
    return modules;
  }

  /** Returns a jar by the end of its name, such as {@code -sources.jar}. */
  Path jar(String suffix) throws IOException {
    return built(target.resolve(pom.artifact() + "-" + pom.version() + suffix));
  }

  private static BuiltModule read(Path folder) throws IOException {
    Path target = folder.resolve("target");
    return new BuiltModule(target, Pom.read(built(target.resolve("standalone.pom"))));
  }

  private static Path built(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(
          file + " has not been built. Run 'mvn verify' with the profile 'publish' or 'long'.");
    }
    return file;
  }
}
