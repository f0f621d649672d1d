package org.raftactors.examples.kv;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftApplication;

/** Prints the help of the programs whose main methods would end the JVM of the tests. */
public final class KvHelp {

  private KvHelp() {}

  /** Runs {@code kv --help}. */
  public static void kv() throws IOException, InterruptedException {
    new KvClient("", InputStream.nullInputStream(), System.out, System.err).run(List.of("--help"));
  }

  /** Runs {@code raft-admin} with a command, which may be empty, and {@code --help}. */
  public static void admin(String command) throws InterruptedException {
    var application = RaftApplication.of(KvCodecs.ALL, replica -> new KvStateMachine());
    new AdminTool("raft-admin", "RAFT_NODES", "")
        .withGet(application, KvQuery.Get::new, Object::toString)
        .run(List.of((command + " --help").strip().split(" ")), System.out, System.err);
  }
}
