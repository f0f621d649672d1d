package org.raftactors.examples.kv;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.StateStore;

/** The command {@code kv-admin}: the operators' command line, for the nodes of this service. */
public final class KvAdmin {

  static final String DEFAULT_NODES =
      "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083";

  private KvAdmin() {}

  /**
   * Runs one command and exits with its status.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) throws InterruptedException {
    String nodes = System.getenv().getOrDefault("KV_NODES", DEFAULT_NODES);
    System.exit(run(nodes, List.of(arguments), System.out, System.err));
  }

  /** Runs one command. For a cluster on disk, a replay keeps its rows among the temporary files. */
  static int run(String nodes, List<String> arguments, PrintStream out, PrintStream err)
      throws InterruptedException {
    List<StateStore> stores = new ArrayList<>();
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    KvMachines machines =
        new KvMachines(
            replica -> {
              if (stores.isEmpty()) {
                stores.add(StateStore.temporary(temporary));
              }
              return stores.get(0);
            });
    var application = RaftApplication.of(KvCodecs.ALL, machines);
    try {
      return new AdminTool("kv-admin", "KV_NODES", nodes)
          .withGet(application, KvQuery.Get::new, KvAdmin::describe)
          .withApplications(application, List.of())
          .run(arguments, out, err);
    } finally {
      stores.forEach(StateStore::close);
    }
  }

  private static Map<String, Object> describe(KvResult result) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("found", result instanceof KvResult.Found);
    if (result instanceof KvResult.Found found) {
      String text = Utf8.decode(found.value());
      if (text == null) {
        fields.put("valueBase64", found.value().encodeBase64().utf8String());
      } else {
        fields.put("value", text);
      }
      fields.put("index", found.index());
      fields.put("version", found.version());
    }
    return fields;
  }
}
