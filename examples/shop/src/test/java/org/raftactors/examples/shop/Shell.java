package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Runs an operator's commands in a directory. */
record Shell(Path directory) {

  static final Duration PATIENCE = Duration.ofMinutes(5);
  static final String JAVA_BIN = System.getProperty("java.home") + "/bin";

  private static final String AUTHORITY =
      """
      set -e
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 -subj /CN=CA \\
        -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt
      printf '[ca]\\ndefault_ca=raft\\n[raft]\\ndatabase=index.txt\\ndefault_md=sha256\\ncertificate=ca.crt\\nprivate_key=ca.key\\n' >ca.cnf
      touch index.txt
      openssl ca -config ca.cnf -gencrl -crldays 2 -out ca.crl
      openssl rand -hex 32 >admin-token
      echo "admin $(cat admin-token)" >tokens
      """;

  private static final String CERTIFICATE =
      """
      mkdir -p "$1"
      openssl req -x509 -CA ca.crt -CAkey ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 \\
        -subj /CN=node -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \\
        -addext "subjectAltName=$2" -keyout "$1/tls.key" -out "$1/tls.crt"
      """;

  record Ended(int status, String output) {}

  /** Writes {@code ca.crt}, {@code ca.crl}, {@code tokens} and {@code admin-token}. */
  void createAuthorityAndTokens() throws Exception {
    succeed("sh", "-c", AUTHORITY);
  }

  /** Writes {@code tls.crt} and {@code tls.key} into a folder. */
  void issueCertificate(String folder, String hosts, String... nodeIds) throws Exception {
    String names = String.join(",URI:urn:raft-actors:node:", joined(List.of(hosts), nodeIds));
    succeed("sh", "-c", CERTIFICATE, "sh", folder, names);
  }

  String curl(String... arguments) throws Exception {
    var program = List.of("curl", "--silent", "--insecure", "--noproxy", "*", "--max-time", "60");
    return run(joined(program, arguments)).output();
  }

  /** Deposits into the starter's account {@code alice}, and retries with one id as callers do. */
  void deposit(String server, int cents, int balance) {
    String url = server + "/alice/deposit/" + cents;
    await(
        () ->
            assertThat(curl("-X", "POST", "-H", "Idempotency-Key: " + balance, url))
                .isEqualTo("balance " + balance + "\n"));
  }

  String succeed(String... command) throws Exception {
    Ended ended = run(command);
    assertThat(ended.status()).as(ended.output()).isZero();
    return ended.output();
  }

  Ended run(String... command) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    int status = process.waitFor();
    return new Ended(status, Files.readString(output));
  }

  /** Returns the backups in a folder that are marked as complete, the oldest first. */
  List<String> backupsIn(String folder) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(folder))) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".ok"))
          .map(name -> name.replaceFirst("\\.ok$", ""))
          .sorted()
          .toList();
    }
  }

  static void writeScript(Path file, String text) throws IOException {
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }

  static String[] joined(List<String> first, String... further) {
    return Stream.concat(first.stream(), Stream.of(further)).toArray(String[]::new);
  }

  static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
