package org.raftactors.examples.service;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The starter project of a built checkout, which runs on the class path of that checkout's
 * examples.
 *
 * @param name its name in the results
 * @param checkout the root of this project in any version from 0.6.0 on
 * @param jvm options that win over the starter's own, which may be files as {@code @FILE}
 */
public record Starter(String name, Path checkout, List<String> jvm) {

  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java") + "";
  private static final String PACKAGE = "org.raftactors.examples.wallet.";
  private static final String USE_ARCHIVE = "-XX:SharedArchiveFile=";
  private static final Pattern COLLECTOR = Pattern.compile("(?m)^\\s*-XX:\\+Use\\w+GC");

  /** Returns the jar of a checkout's examples, and throws if that has not been built. */
  public static Path jarOf(Path checkout) {
    return jarIn(checkout.resolve("examples/target"), "raft-actors-examples");
  }

  static Path jarIn(Path target, String artifact) {
    String[] names = target.toFile().list();
    return Stream.of(names == null ? new String[0] : names)
        .filter(each -> each.matches(artifact + "-[\\d.]+(-SNAPSHOT)?\\.jar"))
        .map(target::resolve)
        .max((a, b) -> Long.compare(a.toFile().lastModified(), b.toFile().lastModified()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    target + " has no jar of the examples, so run 'mvn package -Punchecked'"));
  }

  public boolean hasClassArchive() {
    return jvm.stream().anyMatch(option -> option.startsWith(USE_ARCHIVE));
  }

  public Starter withClassArchive(Path archive) {
    return new Starter(
        name, checkout, Stream.concat(Stream.of(USE_ARCHIVE + archive), jvm.stream()).toList());
  }

  /** Returns the options of a node's JVM. The given settings win only over the starter's own. */
  List<String> options(List<String> settings) throws IOException {
    List<String> all = new ArrayList<>(List.of("@" + file("jvm.options"), logging(), "-Xmx1g"));
    for (String option : jvm) {
      String text =
          option.startsWith("@") ? Files.readString(Path.of(option.substring(1))) : option;
      if (COLLECTOR.matcher(text).find()) {
        all.add("-XX:-UseParallelGC");
      }
    }
    all.addAll(settings);
    all.addAll(jvm);
    return all;
  }

  List<String> nodeCommand(List<String> settings) throws IOException {
    List<String> all = new ArrayList<>(settings);
    if (jvm.stream().noneMatch(option -> option.startsWith("-Dconfig."))) {
      // The class path has the application.conf of the key-value service.
      all.add("-Dconfig.file=" + file("src/main/resources/application.conf"));
    }
    return command(options(all), "WalletService");
  }

  /** Returns the command with which the starter's build makes its class archive. */
  List<String> trainingCommand(Path archive) {
    List<String> options =
        new ArrayList<>(List.of("-XX:ArchiveClassesAtExit=" + archive, logging()));
    options.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseParallelGC", "-Xmx1g"));
    return command(options, "Training");
  }

  private List<String> command(List<String> options, String program) {
    Path jar = jarOf(checkout);
    String classPath = jar + File.pathSeparator + jar.resolveSibling("lib") + "/*";
    return Stream.of(List.of(JAVA), options, List.of("-cp", classPath, PACKAGE + program))
        .flatMap(List::stream)
        .toList();
  }

  private String logging() {
    return "-Dlogback.configurationFile=" + file("src/main/resources/logback.xml");
  }

  private Path file(String path) {
    return checkout.resolve("examples/wallet").resolve(path);
  }
}
