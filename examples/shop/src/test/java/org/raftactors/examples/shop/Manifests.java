package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The objects that {@code kubectl apply -k} takes from a copy of the manifests. */
record Manifests(List<JsonNode> objects) {

  static final String NO_PLACE = "${name-a-place-or-write-none}";
  static final Path FOLDER = Path.of("..", "deploy", "kubernetes").toAbsolutePath();

  static Manifests ofTheStarter(Shell shell) throws Exception {
    return rendered(shell, FOLDER);
  }

  /** Switches on the lines that {@code kustomization.yaml} has for the journal and its members. */
  static Manifests ofTheJournal(Shell shell) throws Exception {
    Path copy = shell.directory().resolve("kubernetes");
    shell.succeed("cp", "-r", FOLDER.toString(), copy.toString());
    Path file = copy.resolve("kustomization.yaml");
    Files.writeString(file, Files.readString(file).replaceAll("# (patches:|- members)", "$1"));
    return rendered(shell, copy);
  }

  private static Manifests rendered(Shell shell, Path folder) throws Exception {
    boolean installed = shell.run("sh", "-c", "command -v kubectl").status() == 0;
    String missing = "kubectl is not on the PATH; CONTRIBUTING.md lists the programs of the tests";
    assertThat(installed || !"1".equals(System.getenv("RAFT_REQUIRE_TOOLS"))).as(missing).isTrue();
    assumeTrue(installed, missing);
    Path all = shell.directory().resolve("rendered.yaml");
    shell.succeed("kubectl", "kustomize", folder.toString(), "--output", all.toString());
    try (var documents =
        new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(all.toFile())) {
      return new Manifests(documents.readAll());
    }
  }

  JsonNode get(String kind, String name) {
    return objects.stream()
        .filter(object -> object.get("kind").asText().equals(kind))
        .filter(object -> object.at("/metadata/name").asText().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the manifests have no " + kind + " " + name));
  }

  JsonNode statefulSet() {
    return get("StatefulSet", "app");
  }

  /** Returns the files of settings by their names. */
  Map<String, String> settings() {
    Map<String, String> files = new HashMap<>();
    get("ConfigMap", "app")
        .get("data")
        .properties()
        .forEach(file -> files.put(file.getKey(), file.getValue().asText()));
    return files;
  }

  int port(String name) {
    for (JsonNode port : statefulSet().at("/spec/template/spec/containers/0/ports")) {
      if (port.get("name").asText().equals(name)) {
        return port.get("containerPort").asInt();
      }
    }
    throw new AssertionError("the container has no port " + name);
  }
}
