package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.shop.Shell.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the starter project with the manual's commands for systemd, and runs the command line of
 * its unit. Each machine is a directory with a loopback address of its own. No systemd runs, so the
 * unit's user and its restrictions have no effect.
 */
@Tag("release")
@Tag("processes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "each machine needs a loopback address of its own")
class SystemdIT {

  private static final List<String> MACHINES = List.of("n1", "n2");
  private static final Pattern INSTALLATION =
      Pattern.compile("\n## systemd\n.*?```sh\n( *useradd.*?)```", Pattern.DOTALL);

  private final Shell shell;
  private final Path directory;
  private final List<Process> running = new ArrayList<>();

  @RegisterExtension
  final TestExecutionExceptionHandler report =
      (context, failure) -> {
        throw LastWarnings.addedTo(failure, MACHINES.stream().map(SystemdIT::logOf));
      };

  SystemdIT(@TempDir Path directory) {
    this.directory = directory;
    shell = new Shell(directory);
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : running) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void starter_isInstalledAndRestored_asTheManualSays() throws Exception {
    Path project = Builds.starter(shell);
    shell.succeed("cp", "-r", Path.of("../deploy/systemd").toAbsolutePath().toString(), "wallet");
    shell.createAuthorityAndTokens();
    shell.succeed("cp", "ca.crt", "ca.crl", "tokens", "admin-token", "wallet");
    for (String machine : MACHINES) {
      install(machine, project);
    }
    startFirst();
    shell.deposit("http://" + address("n1") + ":8080", 100, 100);
    admin("n2", "backup", "--out", "wallet.backup");

    running.forEach(Process::destroy);
    for (Process node : running) {
      assertThat(node.waitFor()).isIn(0, Integer.valueOf(unit("n1", "SuccessExitStatus").get(0)));
    }
    for (String machine : MACHINES) {
      shell.succeed("sh", "-c", placed(machine, "mv /var/lib/wallet/data /var/lib/wallet/old"));
    }
    Process refused = start("n1");
    assertThat(refused.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(unit("n1", "RestartPreventExitStatus")).contains("" + refused.exitValue());

    for (String machine : MACHINES) {
      String data = placed(machine, "/var/lib/wallet/data");
      admin(machine, "restore", "--from", "wallet.backup", "--data-dir", data);
    }
    startFirst();
    shell.deposit("http://" + address("n2") + ":8080", 20, 120);
  }

  private void install(String machine, Path project) throws Exception {
    shell.issueCertificate("wallet", "IP:" + address(machine), machine);
    Files.writeString(
        directory.resolve("hosts"),
        address(machine) + " " + machine + ".example.com\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Matcher commands =
        INSTALLATION.matcher(Files.readString(Path.of("../../src-docs/platforms.md")));
    assertThat(commands.find()).isTrue();
    String script =
        """
        set -e
        useradd() { :; }; editor() { :; }; systemctl() { :; }
        mkdir -p /etc/systemd/system /var/lib/wallet /var/cache/wallet
        """
            + commands.group(1).replace("-g wallet ", "");
    shell.succeed("sh", "-c", "cd '" + project + "'\n" + placed(machine, script));
    for (String file : List.of("/etc/wallet/node.conf", "/opt/wallet/raft-admin")) {
      edit(machine, file, text -> placed(machine, text));
    }
    edit(
        machine,
        "/etc/wallet/node.conf",
        text ->
            text.replace("= \"n1", "= \"" + machine)
                .replace(", \"n3@n3.example.com:2551\"", "")
                .replace(Manifests.NO_PLACE, "none"));
  }

  private void startFirst() throws Exception {
    for (String machine : MACHINES) {
      edit(
          machine,
          "/etc/wallet/node.conf",
          text -> text.replace("# bootstrap = on", "bootstrap = on"));
      start(machine);
    }
    for (String machine : MACHINES) {
      String ready = "https://" + address(machine) + ":8558/health/ready";
      Shell.await(
          () -> assertThat(shell.curl("--write-out", "%{http_code}", ready)).endsWith("200"));
      edit(
          machine,
          "/etc/wallet/node.conf",
          text -> text.replace("bootstrap = on", "# bootstrap = on"));
    }
  }

  private Process start(String machine) throws IOException {
    StringBuilder script = new StringBuilder("set -ae\n");
    for (String file : unit(machine, "EnvironmentFile")) {
      script.append(file.startsWith("-") ? "" : ". " + file + "\n");
    }
    unit(machine, "Environment").forEach(variable -> script.append(variable).append('\n'));
    script.append("exec ").append(unit(machine, "ExecStart").get(0));
    Process process =
        new ProcessBuilder(withJava("sh", "-c", script.toString()))
            .directory(directory.resolve(machine).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logOf(machine).toFile()))
            .start();
    running.add(process);
    return process;
  }

  private void admin(String machine, String... arguments) throws Exception {
    String program = placed(machine, "/opt/wallet/raft-admin");
    shell.succeed(withJava(Shell.joined(List.of(program), arguments)));
  }

  private String[] withJava(String... command) {
    String options = "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts");
    String path = Shell.JAVA_BIN + ":/usr/bin:/bin";
    return Shell.joined(
        List.of("env", "-i", "PATH=" + path, "JAVA_TOOL_OPTIONS=" + options), command);
  }

  /** Returns the values of a key of the installed unit. */
  private List<String> unit(String machine, String key) throws IOException {
    String text = Files.readString(Path.of(placed(machine, "/etc/systemd/system/wallet.service")));
    return placed(machine, text.replace("\\\n", ""))
        .lines()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1))
        .toList();
  }

  private void edit(String machine, String file, UnaryOperator<String> edit) throws IOException {
    Path path = Path.of(placed(machine, file));
    Files.writeString(path, edit.apply(Files.readString(path)));
  }

  /** Gives the paths and the addresses in a text to one machine. */
  private String placed(String machine, String text) {
    String root = Matcher.quoteReplacement(directory.resolve(machine).toString());
    return text.replaceAll("/(opt|etc|var/lib|var/cache)/(wallet|systemd)", root + "$0")
        .replaceAll("0\\.0\\.0\\.0|127\\.0\\.0\\.1", address(machine));
  }

  /** The files fix the ports, so tests in other processes get other addresses. */
  private static String address(String machine) {
    return "127.78.%d.%d"
        .formatted(ProcessHandle.current().pid() % 250, MACHINES.indexOf(machine) + 1);
  }

  private static Path logOf(String machine) {
    return Path.of("target", "systemd-" + machine + ".log");
  }
}
