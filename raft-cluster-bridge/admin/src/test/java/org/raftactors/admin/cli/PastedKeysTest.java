package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.fixtures.Bash;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;

/** What the tool prints goes through a real bash, and back into the tool. */
class PastedKeysTest {

  private static final List<String> KEYS = Bash.keys(158, 20);

  @TempDir Path folder;

  private HttpServer server;
  private volatile String answer = "{}";
  private volatile String request = "";

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            request = exchange.getRequestURI().toString();
            byte[] body = answer.getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  @Tag("long")
  void keyOfATable_reachesTheNode() throws Exception {
    ObjectNode list = JsonNodeFactory.instance.objectNode();
    KEYS.forEach(key -> list.withArray("pairs").addObject().put("from", key).put("to", key));
    answer = list.toString();
    List<String> lines = new ArrayList<>();
    for (String row : run(List.of("stalled-pairs")).lines().skip(1).toList()) {
      String[] cells = row.split(" +", -1);
      lines.add("hold-pair 1 --from " + cells[1] + " --to " + cells[2]);
      lines.add("resume-key 1 --key " + cells[1]);
      lines.add("rows " + (cells[1].matches("\\$?'--.*") ? "-- " : "") + cells[1]);
    }
    answer = "{}";

    var pasted = Bash.arguments(folder, "C.UTF-8", lines).iterator();

    for (String key : KEYS) {
      String sent = URLEncoder.encode(key, UTF_8);
      assertThat(requestOf(pasted.next())).endsWith("&from=" + sent + "&to=" + sent);
      assertThat(requestOf(pasted.next())).endsWith("&key=" + sent);
      assertThat(requestOf(pasted.next())).endsWith("?key=" + sent + "&page=");
    }
  }

  @Test
  void suggestedCommand_staysOnOneLine() throws Exception {
    ObjectNode explanation = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < KEYS.size(); i++) {
      String remedy = "a ".repeat(i) + "Run `resume-key 1 --key " + LogText.key(KEYS.get(i)) + "`.";
      explanation.withArray("findings").addObject().put("remedy", remedy);
    }

    List<String> commands =
        ExplanationText.lines(explanation, false).stream()
            .filter(line -> line.contains("`"))
            .map(line -> line.split("`", -1)[1])
            .toList();

    assertThat(Bash.arguments(folder, "C", commands))
        .map(words -> ShellWord.read(words.get(3)))
        .isEqualTo(KEYS);
  }

  @Test
  void optionalKey_saysHowToKeepItsCarriageReturn() throws Exception {
    assertThat(run(List.of("split", "--key", "csv\r"))).contains("write 'escaped:csv%u000d'");
    assertThat(requestOf(List.of("split", "--key", "escaped:csv%u000d"))).endsWith("key=csv%0D");
  }

  @Test
  void pastedBytes_areUtf8_inALocaleOfSingleBytes() {
    String before = System.setProperty("sun.jnu.encoding", "ISO-8859-1");
    try {
      assertThat(List.of("Z\u00c3\u00bcrich", "Z\u00fcrich"))
          .map(CommandLines::exact)
          .containsOnly("Z\u00fcrich");
    } finally {
      System.setProperty("sun.jnu.encoding", before);
    }
  }

  @Test
  void requests_haveAsciiDigits_inEveryLocale() throws Exception {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
    try {
      assertThat(requestOf(List.of("transfer", "2", "--to", "n1"))).contains("partition=2&");
      assertThat(requestOf(List.of("hold-pair", "2", "--from", "a", "--to", "b")))
          .contains("partition=2&");
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }

  @Test
  void json_keepsAllDigits() throws Exception {
    answer = "{\"items\":[{\"valueAsJson\":[-100.50,0.12345678901234567890123]}],\"next\":\"\"}";

    assertThat(run(List.of("rows", "--json", "a")).strip()).isEqualTo(answer);
  }

  private String requestOf(List<String> words) throws InterruptedException {
    request = "";
    run(words);
    return request;
  }

  private String run(List<String> words) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    String node = "http://127.0.0.1:" + server.getAddress().getPort();
    // The keys come from this process, whose own locale may lack some of their characters.
    String before = System.setProperty("sun.jnu.encoding", "UTF-8");
    try {
      int status = new AdminTool("admin", "NODES", node).run(words, out, out);
      assertThat(status).as(() -> words + ": " + bytes.toString(UTF_8)).isZero();
    } finally {
      System.setProperty("sun.jnu.encoding", before);
    }
    return bytes.toString(UTF_8);
  }
}
