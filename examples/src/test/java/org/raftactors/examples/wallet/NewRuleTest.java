package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user adds a rule to a copy of the wallet, at the place where it checks the amount. */
class NewRuleTest {

  private static final String CHECK = "command.cents() <= 0";
  private static final String LIMIT = "(command instanceof Deposit && command.cents() > 50)";

  private static final String TRANSFERS =
      """
      package copy;

      public class Transfers {
        public static long[] balances() {
          var kit = org.raftactors.state.MachineTestKit.of(Wallet.CODECS, new Wallet());
          kit.run(new Wallet.Deposit("bob", 5));
          for (int cents : new int[] {50, 50, 50, 50, 51}) {
            kit.run(new Wallet.Deposit("alice", cents));
          }
          kit.run(new Wallet.Transfer("alice", "bob", 80));
          kit.run(new Wallet.Transfer("alice", "nobody", 70));
          return new long[] {kit.query("alice").balance(), kit.query("bob").balance()};
        }
      }
      """;

  @Test
  void limitForDeposits_sparesCreditsAndRefunds(@TempDir Path copy) throws Exception {
    String source =
        Files.readString(Path.of("wallet/src/main/java/org/raftactors/examples/wallet/Wallet.java"))
            .replace("package org.raftactors.examples.wallet;", "package copy;")
            .replace(CHECK, CHECK + " || " + LIMIT);
    Path wallet = Files.writeString(copy.resolve("Wallet.java"), source);
    Path transfers = Files.writeString(copy.resolve("Transfers.java"), TRANSFERS);
    String[] arguments = {
      "-proc:none", "-d", copy.toString(), wallet.toString(), transfers.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();

    try (var loader =
        new URLClassLoader(new URL[] {copy.toUri().toURL()}, getClass().getClassLoader())) {
      Object balances = loader.loadClass("copy.Transfers").getMethod("balances").invoke(null);
      assertThat(balances).isEqualTo(new long[] {120, 85});
    }
  }
}
