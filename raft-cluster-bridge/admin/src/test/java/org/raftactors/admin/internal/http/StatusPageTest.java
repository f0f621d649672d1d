package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.parameter;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;
import org.raftactors.cluster.internal.runtime.post.KeyHistory;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.HistoryPage.End;
import org.raftactors.internal.commands.history.KeyEvent;
import org.raftactors.internal.commands.history.KeyEvent.Ending;
import org.raftactors.internal.commands.history.KeyEvent.Outcome;
import org.raftactors.internal.commands.history.KeyEvent.Source;
import org.raftactors.internal.commands.post.KeyItems;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.monitoring.Histogram.Bucket;
import org.raftactors.internal.support.monitoring.ShellWord;

/** The status page in a real browser. Pictures of it are left in {@code target/screenshots}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class StatusPageTest {

  private static final String MARKUP =
      "<img src=x onerror=\"document.title='run'\"><script>document.title='run'</script>&amp;"
          + "w".repeat(120);

  private static final String CALL = "3f2b8c1e-7a44-4d09-9c55-0e6d1b2a7f31";
  private static final long NOW = 1_772_373_900_120L;

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "page");
  private final FakeNode node = new FakeNode();
  private final List<Runnable> closers = new ArrayList<>();
  private ChromeDriver browser;
  private String address = "";

  @BeforeAll
  void start() {
    browser = Browser.start();
    closers.add(browser::quit);
    Route data = BasicRoutes.of(node);
    Route page = AdminRoutes.page();
    Route locked =
        optionalHeaderValueByName(
            "Authorization",
            given ->
                given.equals(Optional.of("Bearer sesame"))
                    ? data
                    : complete(StatusCodes.UNAUTHORIZED));
    Route all =
        concat(
            data,
            page,
            pathPrefix(
                "raft", () -> pathPrefix("history", () -> parameterMap(StatusPageTest::history))),
            parameter("key", key -> parameter("page", token -> rows(key, token))),
            pathPrefix("locked", () -> concat(page, locked)),
            pathPrefix("shop", () -> concat(data, complete("the shop"))));
    address =
        "http://127.0.0.1:"
            + Http.get(system)
                .newServerAt("127.0.0.1", 0)
                .bind(all)
                .toCompletableFuture()
                .join()
                .localAddress()
                .getPort();
  }

  /** Gives each key two pages, whose name and value repeat the key. */
  private static Route rows(String key, String page) {
    if (key.equals("secret")) {
      return complete(StatusCodes.FORBIDDEN);
    }
    byte[] value = (key + "\u202e\n" + page).getBytes(StandardCharsets.UTF_8);
    List<Letter> items =
        List.of(
            new Letter("message", "bob", 2, 0, value.length, 0, value),
            new Letter("call charge", CALL, 0, NOW, value.length, 0, value),
            new Letter("row", key, 0, 0, value.length, 0, value),
            Letter.none("next", page.isEmpty() ? "second" : ""));
    var answer = new ReadResult.Answered<>(items, new Token(new PartitionId(3), 1, 1, 1));
    return complete(BasicRoutes.json(StatusCodes.OK, RowsJson.of(answer)));
  }

  /** Gives each key a failed message from itself, and on each page a request that has called. */
  private static Route history(Map<String, String> asked) {
    String key = asked.getOrDefault("key", "");
    if (key.equals("secret")) {
      return complete(StatusCodes.FORBIDDEN);
    }
    byte[] value =
        (key + " " + asked.get("page") + asked.getOrDefault("id", ""))
            .getBytes(StandardCharsets.UTF_8);
    List<Letter> items =
        Stream.of("command", "result", "row", "call charge", "deadline", "cancelled")
            .map(
                kind ->
                    KeyItems.of(
                        kind,
                        (kind.equals("row") ? key : CALL).getBytes(StandardCharsets.UTF_8),
                        0,
                        NOW,
                        value))
            .toList();
    var failed = new Ending(Outcome.FAILED, "command-failed", "java.lang.ArithmeticException");
    var applied = new Ending(Outcome.APPLIED, "", "");
    byte[] command = new Packet(Packet.Kind.ANSWER, items.subList(0, 1)).encode();
    byte[] all = new Packet(Packet.Kind.ANSWER, items).encode();
    List<KeyEvent> events =
        List.of(
            new KeyEvent(9, NOW, Source.MESSAGE, key, 1, "", failed, 3, command, 0),
            new KeyEvent(
                8, NOW - 900, Source.REQUEST, "", 0, "0123456789abcdef", applied, 1, all, 2));
    End end = "".equals(asked.get("page")) ? End.PAGE : End.SPLIT;
    var page = new HistoryPage("", events, NOW - 60_000, NOW, end == End.SPLIT, 0, end, 7, 2);
    var history = new KeyHistory(new PartitionId(3), new NodeId("n1"), "", page);
    return complete(BasicRoutes.json(StatusCodes.OK, HistoryJson.of(history)));
  }

  @Test
  void history_namesItsPeriodTurnsPagesAndSearches() {
    browser.get(address);
    shows("#search", "history");
    find("#key").sendKeys("a+b&c", Keys.ENTER);
    shows("#history", "from 2026-03-01T14:04:00.120Z to 2026-03-01T14:05:00.120Z");
    shows("#history li", "failed 3 times as command-failed with java.lang.ArithmeticException");
    shows("#history li + li", "call charge");
    find("#history button").sendKeys(Keys.ENTER);
    shows("#history", "\"a+b&c 3.7.2\"");
    shows("#history", "a split has moved the key to p3");
    shows("#history [role=alert]", "The latest commands may be missing");
    assertThat(find("#history button").isDisplayed()).isFalse();

    find("#request-id").sendKeys("order-17", Keys.ENTER);
    shows("#history", "\"a+b&c order-17\"");
  }

  @Test
  void search_turnsPagesAndAsksForAHigherRole() {
    browser.get(address);
    shows("#search", "Show its rows");
    find("#key").sendKeys("a+b&c", Keys.ENTER);
    shows("#rows", "belongs to p3");
    find("#rows button").sendKeys(Keys.ENTER);
    shows("#rows", "\"a+b&c\\u202e\\nsecond\"");
    assertThat(find("#rows button").isDisplayed()).isFalse();
    assertThat(browser.getCurrentUrl()).isEqualTo(address + "/");

    browser.executeScript("sessionStorage.setItem('raft-actors-token', 'monitor')");
    find("#key").clear();
    find("#key").sendKeys("secret", Keys.ENTER);
    shows("#login", "the role admin");
    assertThat(find("#key-view").getDomProperty("textContent")).isBlank();
  }

  @BeforeEach
  void reset() {
    node.explanations = Explanations.troubled(1_000, MARKUP);
    node.layout = Explanations.layout(MARKUP);
    node.zones = Map.of(new NodeId("n1"), "eu-1a", new NodeId("n2"), "eu-1b");
    node.members =
        List.of(new OperatedNode.Member("pekko://kv@n2.example:2551", "up", true, "1.4.2"));
    List<Period> periods =
        IntStream.range(0, 26)
            .mapToObj(
                age ->
                    new Period(
                        10_000,
                        9_000 - 100L * age,
                        age == 3 ? 70 : 0,
                        List.of(
                            new Bucket(1_000_000, 99, 0), new Bucket(2_500_000, 1 + age % 5, 0))))
            .toList();
    node.services =
        Map.of(
            new NodeId("n1"), new ServiceFacts(true, Map.of(1L, 37L << 20, 2L, 4_000L), periods),
            new NodeId("n2"), new ServiceFacts(false, Map.of(), periods));
  }

  @Test
  void page_showsLoadSizesVersionsAndOnlyReadyNodesAsGreen() {
    node.explanations = only -> CompletableFuture.completedStage(Explanations.failedAt(7, 7, 8));
    browser.get(address);
    shows("#load", "Requests a second\n1,800");
    shows("#load .critical", "peak 14");
    shows("#load", "1.0 ms");
    shows("#nodes tbody tr:nth-child(2)", "not ready");
    shows("#nodes tbody tr:nth-child(2)", "1.4.2");
    shows("#findings", "The same holds on n2.");
    assertThat(browser.findElements(By.cssSelector("#findings article"))).hasSize(2);
    assertThat(browser.findElements(By.cssSelector("#nodes .ok"))).hasSize(1);
    assertThat(find("#partitions").getDomProperty("textContent")).contains("37 MiB");
  }

  @Test
  void page_showsTheCallsOfEachKind_overAllNodes() throws IOException {
    var kinds =
        List.of(
            new CallFacts.Kind("charge", false, false, 8),
            new CallFacts.Kind("mail", true, false, 0),
            new CallFacts.Kind("ship", false, false, 0));
    var charges =
        new CallFacts.Backlog("charge", "TIMING_OUT", "", 600, 95_000, new PartitionId(1), "a");
    var mails = new CallFacts.Backlog("mail", "PAUSED", "", 7, 600_000, new PartitionId(2), "b");
    node.calls =
        List.of(
            new CallFacts(true, false, List.of(charges, mails), Optional.of(kinds)),
            new CallFacts(true, false, List.of(charges), Optional.empty()));
    browser.get(address);
    shows("#calls tbody tr:nth-child(1)", "1,200");
    shows("#calls tbody tr:nth-child(1)", "timing-out");
    shows("#calls tbody tr:nth-child(2)", "paused");
    shows("#calls tbody tr:nth-child(2)", "10 min");
    shows("#calls tbody tr:nth-child(3)", "ok");
    browser.executeScript("arguments[0].scrollIntoView({block: 'center'})", find("#calls"));
    picture("calls");
    node.calls = List.of();
  }

  @AfterAll
  void stop() throws Exception {
    closers.forEach(Runnable::run);
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  private WebElement find(String selector) {
    return browser.findElement(By.cssSelector(selector));
  }

  private void shows(String selector, String text) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e -> e instanceof NoSuchElementException || e instanceof StaleElementReferenceException)
        .untilAsserted(() -> assertThat(find(selector).getText()).contains(text));
  }

  private void picture(String name) throws IOException {
    Path directory = Files.createDirectories(Path.of("target", "screenshots"));
    Files.write(directory.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }

  @ParameterizedTest
  @CsvSource({"1280, 1200", "375, 1400"})
  void page_fitsTheScreenAndKeepsTextAsText(int width, int height) throws IOException {
    browser.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    browser.get("about:blank");
    var unused = browser.manage().logs().get("browser");
    browser.get(address);

    shows("#findings", MARKUP);
    shows("#events", MARKUP);
    browser.executeScript("arguments[0].value = arguments[1]", find("#key"), MARKUP);
    find("#key").sendKeys(Keys.ENTER);
    shows("#rows", "<script>document.title='run'</script>&amp;");
    shows("#history", "<script>document.title='run'</script>&amp;");
    shows("#nodes", "unreachable");
    shows("#plans", "from n3 to n2");
    shows("#plans", "merge p3 into p2");
    shows("#nodes", "eu-1b");
    shows("#verdict", "The newest restore point is 2026-03-01T14:05:00Z");
    shows("#partitions", ShellWord.of(MARKUP));
    assertThat(browser.findElements(By.cssSelector("#plans tbody tr"))).hasSize(2);
    assertThat(browser.findElements(By.cssSelector("#ranges a")))
        .extracting(WebElement::getText)
        .containsExactly("p1", "p4", "p2", "p3");
    assertThat(find("#ranges a[href='#p3']").getSize().width)
        .isGreaterThan(3 * find("#ranges a").getSize().width);
    picture("cluster-" + width);
    assertThat(browser.findElements(By.cssSelector("main img, main script"))).isEmpty();
    assertThat(browser.getTitle()).startsWith("Needs action now");
    assertThat(
            browser.executeScript(
                "return [...document.querySelectorAll('html, .card')].filter(each =>"
                    + " each.scrollWidth > each.clientWidth).length"))
        .isEqualTo(0L);
    assertThat(browser.manage().logs().get("browser").getAll()).isEmpty();
    assertThatThrownBy(() -> browser.executeScript("document.body.innerHTML = '<b>markup</b>'"))
        .hasMessageContaining("TrustedHTML");
  }

  @Test
  void thousandPartitions_areOrderedPagedFilteredAndOpened() {
    browser.get(address);
    shows("#partitions tbody tr", "p1000");
    assertThat(
            (Long)
                browser.executeScript(
                    "return performance.getEntriesByName(location.origin +"
                        + " '/cluster/explain')[0].encodedBodySize"))
        .isBetween(1L, 30_000L);
    find("#next").sendKeys(Keys.ENTER);
    shows("#range", "26 to 50 of 1000");
    find("#order").sendKeys("Most");
    shows("#partitions tbody tr", "p599");
    find("#filter").sendKeys("p777");
    shows("#partitions tbody tr", "p777");
    find("#partitions tbody a").sendKeys(Keys.ENTER);
    shows("#replicas", "177");

    browser.get(address + "/#p1001");
    shows("#notice", "there is no partition p1001");
  }

  @Test
  void page_marksItsDataAsStale_untilTheNodeAnswersAgain() throws IOException {
    browser.get(address);
    shows("#freshness", "Live");

    node.explanations =
        only -> CompletableFuture.failedStage(new IllegalStateException("it stops"));
    shows("#freshness", "Stale");
    shows("#notice", "The data below is from");
    picture("stale");

    node.explanations = Explanations.troubled(2, "news");
    shows("#findings", "news");
    shows("#freshness", "Live");
  }

  @Test
  void page_asksForAToken_untilOneIsAccepted() throws IOException {
    browser.get(address + "/locked/");
    shows("#login", "asks for a token");
    find("#token").sendKeys("wrong", Keys.ENTER);
    shows("#login", "not accepted");
    picture("token");

    find("#token").sendKeys(" sesame ", Keys.ENTER);
    shows("#nodes", "n3");
    assertThat(browser.getCurrentUrl()).isEqualTo(address + "/locked/");
  }

  @Test
  void page_takesTheTokenOfALinkOutOfItsAddress() {
    browser.get(address + "/shop/");
    browser.executeScript("sessionStorage.clear()");

    browser.get(address + "/locked/#token=sesame");

    shows("#nodes", "n3");
    assertThat(browser.getCurrentUrl()).isEqualTo(address + "/locked/");
    browser.executeScript("sessionStorage.clear()");
  }

  @Test
  void application_keepsItsOwnPaths_unlessItAddsThePage() {
    for (String path : List.of("/shop/", "/shop/ui/page.js")) {
      browser.get(address + path);
      shows("body", "the shop");
    }
  }
}
