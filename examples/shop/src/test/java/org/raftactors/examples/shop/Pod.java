package org.raftactors.examples.shop;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A pod of {@code examples/deploy/kubernetes} without a container. It has the environment and the
 * files that the manifests give it. Only its mount points move below a directory, and a loopback
 * address of its own takes the place of 0.0.0.0.
 */
record Pod(Path cluster, Manifests manifests, int ordinal, int generation) {

  static final String DOMAIN = "app-nodes.shop.svc.cluster.local";

  /**
   * Only options of the JVM belong here, because the test is to run the settings as shipped. The
   * first option stands for the container's limit.
   */
  private static final String FOR_A_SLOW_MACHINE =
      " -XX:MaxRAM=1g -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=160m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  /** The pods after the third are members without a disk. */
  private JsonNode spec() {
    JsonNode owner =
        ordinal < 3 ? manifests.statefulSet() : manifests.get("Deployment", "app-members");
    return owner.at("/spec/template/spec");
  }

  JsonNode container() {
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
    return new Pod(cluster, manifests, ordinal, generation + 1);
  }

  /** Returns the script that runs its arguments in this pod. */
  Path launcher() {
    return cluster.resolve(name()).resolve("exec");
  }

  /**
   * Replaces the mount points in a text with their directories, and {@code CLUSTER} with a
   * directory that all pods share.
   */
  String mounted(String text) {
    String points = String.join("|", container().get("volumeMounts").findValuesAsText("mountPath"));
    String root = Matcher.quoteReplacement(cluster.resolve(name()).toString());
    return Pattern.compile("(?<![\\w/])(" + points + ")")
        .matcher(text)
        .replaceAll(root + "$1")
        .replace("CLUSTER", cluster.toString());
  }

  /**
   * Mounts the volumes, and runs the init containers.
   *
   * @param objects the data of the config maps and secrets that exist, by their names
   * @param ip what the init containers are told of the pod's address
   */
  void initialize(Map<String, Map<String, String>> objects, String ip) throws Exception {
    for (JsonNode mount : container().get("volumeMounts")) {
      Path folder = Files.createDirectories(Path.of(mounted(mount.get("mountPath").asText())));
      var files = objects.getOrDefault(objectOf(mount.get("name")), Map.of());
      for (Map.Entry<String, String> file : files.entrySet()) {
        String text = file.getValue().replace("0.0.0.0", address());
        Files.writeString(
            folder.resolve(file.getKey()), file.getKey().endsWith(".conf") ? mounted(text) : text);
      }
    }
    for (JsonNode init : spec().path("initContainers")) {
      List<String> command = new ArrayList<>(List.of("env"));
      environment(init, objects, ip).entrySet().forEach(each -> command.add(each.toString()));
      init.get("command").forEach(word -> command.add(mounted(word.asText())));
      new Shell(cluster).succeed(command.toArray(String[]::new));
    }
  }

  /** Writes the launcher, with further variables that the application needs. */
  void createContainer(
      Map<String, Map<String, String>> objects, Image image, Map<String, String> further)
      throws IOException {
    Map<String, String> variables = new HashMap<>(image.environment());
    variables.putAll(environment(container(), objects, address()));
    variables.replaceAll((name, value) -> image.placed(value));
    variables.putAll(further);
    variables.put("PATH", Shell.JAVA_BIN);
    variables.put(
        "JAVA_TOOL_OPTIONS",
        "-Djdk.net.hosts.file=" + cluster.resolve("hosts") + FOR_A_SLOW_MACHINE);
    String assignments =
        variables.entrySet().stream().map(each -> "'" + each + "'").collect(joining(" "));
    Shell.writeScript(
        launcher(),
        "#!/bin/sh\ncd '%s/app'\nexec env -i %s \"$@\"\n".formatted(image.root(), assignments));
  }

  private String objectOf(JsonNode volumeName) {
    for (JsonNode volume : spec().get("volumes")) {
      if (volume.get("name").equals(volumeName)) {
        return volume.at("/configMap/name").asText() + volume.at("/secret/secretName").asText();
      }
    }
    return "";
  }

  Map<String, String> environment(
      JsonNode container, Map<String, Map<String, String>> objects, String ip) {
    Map<String, String> variables = new LinkedHashMap<>();
    for (String source : container.path("envFrom").findValuesAsText("name")) {
      variables.putAll(objects.getOrDefault(source, Map.of()));
    }
    Map<String, String> fields =
        Map.of("metadata.name", name(), "metadata.namespace", "shop", "status.podIP", ip);
    for (JsonNode variable : container.get("env")) {
      String field = variable.findPath("fieldPath").asText();
      String value = mounted(fields.getOrDefault(field, variable.path("value").asText()));
      for (Map.Entry<String, String> earlier : variables.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      variables.put(variable.get("name").asText(), value);
    }
    return variables;
  }
}
