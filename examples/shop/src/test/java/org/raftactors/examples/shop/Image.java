package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** A container image, whose folder {@code /app} lies below a directory. */
record Image(Path root, Map<String, String> environment, List<String> entryPoint) {

  static Image ofTheShop(Shell shell) throws IOException {
    Path root = shell.directory().resolve("image");
    Builds.shop(root.resolve("app/lib"));
    var entryPoint = List.of("java", "-XX:+UseSerialGC", "-cp", "/app/lib/*", Shop.class.getName());
    return new Image(root, Map.of(), entryPoint);
  }

  /** Builds a copy of the starter project, and carries out the steps of its Dockerfile. */
  static Image ofTheStarter(Shell shell) throws Exception {
    Path project = Builds.starter(shell);
    Path root = shell.directory().resolve("image");
    Files.createDirectories(root.resolve("app"));
    Map<String, String> environment = new HashMap<>();
    List<String> entryPoint = List.of();
    String steps = Files.readString(project.resolve("Dockerfile")).replace("\\\n", "");
    for (String step : steps.lines().filter(line -> !line.startsWith("#")).toList()) {
      String[] words = step.split(" ", 2);
      switch (words[0]) {
        case "COPY" -> {
          String[] paths = words[1].split(" ", 2);
          assertThat(Files.readAllLines(project.resolve(".dockerignore"))).contains("!" + paths[0]);
          shell.succeed("cp", "-r", project.resolve(paths[0]).toString(), root + paths[1]);
        }
        case "RUN" -> {
          // Only root can give a directory to another user.
          String command =
              placed(root, words[1])
                  .replaceAll("-o \\d+ -g \\d+ ", Matcher.quoteReplacement(root.toString()));
          shell.succeed("env", "PATH=" + Shell.JAVA_BIN + ":/usr/bin:/bin", "sh", "-c", command);
        }
        case "ENV" -> environment.put(words[1].split("=", 2)[0], words[1].split("=", 2)[1]);
        case "ENTRYPOINT" ->
            entryPoint = List.of(new JsonMapper().readValue(words[1], String[].class));
        default -> assertThat(words[0]).isIn("FROM", "WORKDIR", "USER", "EXPOSE");
      }
    }
    return new Image(root, environment, entryPoint);
  }

  /** Replaces {@code /app} in a text with its directory. */
  String placed(String text) {
    return placed(root, text);
  }

  private static String placed(Path root, String text) {
    return text.replaceAll("(?<![\\w/])/app/", Matcher.quoteReplacement(root + "/app/"));
  }
}
