package org.raftactors.examples.kv;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftApplication;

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
    System.exit(tool(nodes).run(List.of(arguments), System.out, System.err));
  }

  static AdminTool tool(String nodes) {
    return new AdminTool("kv-admin", "KV_NODES", nodes)
        .withGet(
            RaftApplication.of(KvCodecs.ALL, partition -> new KvStateMachine()),
            KvQuery.Get::new,
            KvAdmin::describe);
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
