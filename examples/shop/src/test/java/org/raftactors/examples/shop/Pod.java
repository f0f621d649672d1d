package org.raftactors.examples.shop;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A pod of {@code examples/deploy/kubernetes} without a container, with the shop as its image. It
 * has the environment and the files that the manifests give it. Only its mount points move below a
 * directory, and a loopback address of its own takes the place of 0.0.0.0.
 */
record Pod(Path cluster, int ordinal, int generation) {

  static final Path MANIFESTS = Path.of("..", "deploy", "kubernetes").toAbsolutePath();
  static final String DOMAIN = "app-nodes.shop.svc.cluster.local";

  /** Only options of the JVM belong here, because the test is to run the settings as shipped. */
  private static final String FOR_A_SLOW_MACHINE =
      " -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=160m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  /** Reads the first document of a manifest. */
  static JsonNode manifest(String name) throws IOException {
    return new YAMLMapper().readTree(MANIFESTS.resolve(name + ".yaml").toFile());
  }

  static JsonNode container() throws IOException {
    return manifest("statefulset").at("/spec/template/spec/containers/0");
  }

  /** The pods after the third are members without a disk. */
  private JsonNode spec() throws IOException {
    return manifest(ordinal < 3 ? "statefulset" : "members").at("/spec/template/spec");
  }

  JsonNode ownContainer() throws IOException {
    return spec().at("/containers/0");
  }

  String name() {
    return "app-" + ordinal;
  }

  /** The manifests fix the ports, so tests in other processes get other addresses. */
  String address() {
    return "127.77.%d.%d"
        .formatted(ProcessHandle.current().pid() % 250, 10 * generation + ordinal + 1);
  }

  /** Returns the pod that replaces this one, with the same volume and a new address. */
  Pod successor() {
    return new Pod(cluster, ordinal, generation + 1);
  }

  /** Returns the script that runs its arguments in this pod. */
  Path launcher() {
    return cluster.resolve(name()).resolve("exec");
  }

  /** Replaces the mount points in a text with their directories. */
  String mounted(String text) throws IOException {
    String points =
        String.join("|", ownContainer().get("volumeMounts").findValuesAsText("mountPath"));
    String root = Matcher.quoteReplacement(cluster.resolve(name()).toString());
    return Pattern.compile("(?<![\\w/])(" + points + ")").matcher(text).replaceAll(root + "$1");
  }

  /**
   * Mounts the volumes, and writes the launcher.
   *
   * @param objects the data of the config maps and secrets that exist, by their names
   * @param ofTheImage further variables
   */
  void create(Map<String, Map<String, String>> objects, Map<String, String> ofTheImage)
      throws IOException {
    for (JsonNode mount : ownContainer().get("volumeMounts")) {
      Path folder = Files.createDirectories(Path.of(mounted(mount.get("mountPath").asText())));
      var files = objects.getOrDefault(objectOf(mount.get("name")), Map.of());
      for (Map.Entry<String, String> file : files.entrySet()) {
        String text = file.getValue().replace("0.0.0.0", address());
        Files.writeString(
            folder.resolve(file.getKey()),
            file.getKey().endsWith(".conf")
                ? mounted(text).replace("CLUSTER", cluster.toString())
                : text);
      }
    }
    Map<String, String> variables = environment(objects);
    variables.putAll(ofTheImage);
    variables.put("CLASSPATH", jars());
    variables.put("PATH", System.getProperty("java.home") + "/bin");
    variables.put(
        "JAVA_TOOL_OPTIONS",
        "-Djdk.net.hosts.file=" + cluster.resolve("hosts") + FOR_A_SLOW_MACHINE);
    String assignments =
        variables.entrySet().stream().map(each -> "'" + each + "'").collect(joining(" "));
    Files.writeString(launcher(), "#!/bin/sh\nexec env -i " + assignments + " \"$@\"\n");
    assertThat(launcher().toFile().setExecutable(true)).isTrue();
  }

  private String objectOf(JsonNode volumeName) throws IOException {
    for (JsonNode volume : spec().get("volumes")) {
      if (volume.get("name").equals(volumeName)) {
        return volume.at("/configMap/name").asText() + volume.at("/secret/secretName").asText();
      }
    }
    return "";
  }

  private Map<String, String> environment(Map<String, Map<String, String>> objects)
      throws IOException {
    Map<String, String> variables = new LinkedHashMap<>();
    for (String source : ownContainer().path("envFrom").findValuesAsText("name")) {
      variables.putAll(objects.getOrDefault(source, Map.of()));
    }
    Map<String, String> fields =
        Map.of("metadata.name", name(), "metadata.namespace", "shop", "status.podIP", address());
    for (JsonNode variable : ownContainer().get("env")) {
      String field = variable.findPath("fieldPath").asText();
      String value = mounted(fields.getOrDefault(field, variable.path("value").asText()));
      for (Map.Entry<String, String> earlier : variables.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      variables.put(variable.get("name").asText(), value);
    }
    return variables;
  }

  private static String jars() {
    Path target = Path.of("target").toAbsolutePath();
    return Stream.of("classes", "lib/*").map(each -> target + "/" + each).collect(joining(":"));
  }
}
