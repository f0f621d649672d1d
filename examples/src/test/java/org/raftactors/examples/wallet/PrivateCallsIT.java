package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.process.Programs;

/** A user adds a call to the starter's wallet, and its training reaches nobody. */
@Tag("release")
@Tag("processes")
class PrivateCallsIT {

  private static final Path WALLET =
      Path.of("wallet/src/main/java/org/raftactors/examples/wallet/Wallet.java");

  private static final String CALL =
      """
      rows.call(new Result(true, after));
      System.out.println("a call is stored");
      """;

  private static final String HANDLER =
      """
      , org.raftactors.state.Calls.of(Command.class).on("mail", Result.class, (call, it) -> {
        System.out.println("a handler runs");
        return null;
      })
      """;

  @Test
  void training_runsNoHandler_whenTheRealNodeMayCall(@TempDir Path directory) throws Exception {
    Path classes = compileCallingWallet(directory);

    Programs.Result result =
        Programs.run(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx1g",
            "-Djava.io.tmpdir=" + directory,
            "-Draft-actors.background-work.calls=on",
            "-cp",
            classes + File.pathSeparator + System.getProperty("java.class.path"),
            Training.class.getName());

    List<String> lines = result.output().lines().distinct().toList();
    assertThat(result.status()).as("%s", lines).isZero();
    assertThat(lines).filteredOn(line -> line.startsWith("a ")).containsExactly("a call is stored");
  }

  private static Path compileCallingWallet(Path directory) throws IOException {
    String accepts = "return new Result(true, after);";
    String records = "recording(new Wallet()";
    String source = Files.readString(WALLET);
    assertThat(source).contains(accepts, records);
    Path classes = Files.createDirectory(directory.resolve("classes"));
    Path edited =
        Files.writeString(
            classes.resolve("Wallet.java"),
            source.replace(accepts, CALL + accepts).replace(records, records + HANDLER));
    String[] arguments = {
      "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", "" + classes, "" + edited
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return classes;
  }
}
