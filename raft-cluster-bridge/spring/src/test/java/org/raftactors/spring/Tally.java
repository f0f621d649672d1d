package org.raftactors.spring;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.Principal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebReply;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.CookieValue;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.servlet.view.RedirectView;

/** The application of the tests, which compiles with both versions of Spring Boot. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Tally.Routes.class, Tally.OtherRoutes.class, Tally.CarelessRoutes.class, Gates.class})
class Tally {

  record Add(String name, int by) {}

  record Sum(long sum) {}

  record Line(@JsonProperty("sku") String article, int count) {
    Line {
      if (count < 0) {
        throw new IllegalArgumentException("the count must not be negative");
      }
    }
  }

  record Order(List<Line> lines, @Nullable String note, Optional<BigDecimal> tip) {}

  record Parcel(BigInteger cents, short pieces) {}

  @SuppressWarnings("ArrayRecordComponent") // Applications have such records.
  record Shares(long[] cents, OptionalLong fee) {}

  enum Floor {
    GROUND;

    @JsonValue
    int number() {
      return 0;
    }
  }

  record Visit(
      @Nullable DayOfWeek day,
      @Nullable Floor floor,
      @Nullable Instant at,
      @Nullable Double hours) {}

  static final Codecs<Add, String, Sum> CODECS =
      Codecs.of(Add.class, String.class, Sum.class).withKeys(Add::name, name -> name);

  /** Gets a permit whenever a wait has seen a result. */
  static final Semaphore WAITING = new Semaphore(0);

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static final class Machine implements DiskMachine<Add, String, Sum> {
    @Override
    public Sum apply(ApplyContext context, Add add, DiskState state) {
      long sum = query(add.name(), state).sum() + 100 / (100 / add.by());
      state.of(add.name()).put("sum", Long.class, sum);
      return new Sum(sum);
    }

    @Override
    public Sum query(String name, DiskState state) {
      return new Sum(state.of(name).get("sum", Long.class).orElse(0L));
    }
  }

  @Bean
  RaftApplication<Add, String, Sum> application(StateStore store) {
    return RaftApplication.of(CODECS, store.recording(new Machine()));
  }

  @Bean
  RouterFunction<ServerResponse> functions(RaftHttp<Add, String, Sum> raft) {
    return RouterFunctions.route()
        .POST("/function/{order}", it -> writeBody(raft, it))
        .POST("/careless/function", it -> ServerResponse.ok().body(raft.write(addOf(it))))
        .POST(
            "/careless/async",
            it ->
                ServerResponse.async(
                    raft.write(addOf(it))
                        .thenApply(any -> ServerResponse.ok().build())
                        .toCompletableFuture()))
        .build();
  }

  /** Signs in the customer whom a header names, as a filter of Spring Security does. */
  @Bean
  Filter signIn() {
    return (request, response, chain) -> {
      String name = ((HttpServletRequest) request).getHeader("Customer");
      chain.doFilter(
          new HttpServletRequestWrapper((HttpServletRequest) request) {
            @Override
            public @Nullable Principal getUserPrincipal() {
              return name == null ? super.getUserPrincipal() : () -> name;
            }
          },
          response);
    };
  }

  private static ServerResponse writeBody(RaftHttp<Add, String, Sum> raft, ServerRequest request)
      throws ServletException, IOException {
    var steps = request.pathVariable("order").equals("bound") ? raft.forRequest() : raft;
    return ServerResponse.async(
        steps
            .write(request.body(Add.class))
            .thenApply(reply -> ServerResponse.status(reply.status()).body(reply.body()))
            .toCompletableFuture());
  }

  private static Add addOf(ServerRequest request) {
    return new Add(request.path(), Integer.parseInt(request.param("by").orElseThrow()));
  }

  /** Each method chooses a status of success without a look at the reply. */
  @RestController
  @RequestMapping("/careless")
  record CarelessRoutes(RaftHttp<Add, String, Sum> raft) {
    private CompletionStage<WebReply> write(String name, int by) {
      return raft.write(new Add("careless " + name, by));
    }

    @PostMapping("/stage")
    Object stage(@RequestParam("by") int by) {
      return ResponseEntity.ok(write("stage", by));
    }

    @PostMapping("/void")
    void nothing(@RequestParam("by") int by) {
      var unused = write("void", by);
    }

    @PostMapping("/joined")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void joined(@RequestParam("by") int by) {
      raft.writeRepeatable(new Add("careless", by), RaftHttp::ok).toCompletableFuture().join();
    }

    @PostMapping("/later")
    CompletionStage<Void> later(@RequestParam("by") int by) {
      return write("later", by).thenAccept(any -> {});
    }

    @PostMapping("/body")
    Object body(@RequestParam("by") int by) {
      return write("body", by).thenApply(WebReply::body);
    }

    @PostMapping("/entity")
    CompletionStage<HttpEntity<WebReply>> entity(@RequestParam("by") int by) {
      return raft.write(new Add("entity", by), sum -> WebReply.of(by < 0 ? 409 : 200, sum))
          .thenApply(HttpEntity::new);
    }

    @PostMapping("/read")
    Object read(@RequestParam("by") int by) {
      var steps = raft.withIdContent("read " + by);
      return steps.write(new Add("read", by)).thenCompose(any -> steps.read("read"));
    }

    @PostMapping("/writer")
    void writer(@RequestParam("by") int by, HttpServletResponse response) throws IOException {
      write("writer", by).toCompletableFuture().join();
      response.getWriter().close();
    }

    @PostMapping("/flushed")
    void flushed(@RequestParam("by") int by, HttpServletResponse response) throws IOException {
      write("flushed", by).toCompletableFuture().join();
      response.flushBuffer();
    }

    @PostMapping("/reason")
    @ResponseStatus(code = HttpStatus.CREATED, reason = "Stored")
    void reason(@RequestParam("by") int by) {
      write("reason", by).toCompletableFuture().join();
    }

    @PostMapping("/error")
    void error(@RequestParam("by") int by, HttpServletResponse response) throws IOException {
      write("error", by).toCompletableFuture().join();
      response.sendError(200);
    }

    @PostMapping("/late")
    void late(@RequestParam("by") int by, HttpServletResponse response) throws IOException {
      write("late", by).toCompletableFuture().join();
      var body = response.getWriter();
      response.setStatus(201);
      body.close();
    }

    @PostMapping("/redirect")
    Object redirect(@RequestParam("by") int by) {
      return write("redirect", by).thenApply(any -> new RedirectView("/thanks"));
    }

    @PostMapping("/see-other")
    Object seeOther(@RequestParam("by") int by) {
      var thanks = ResponseEntity.status(303).location(URI.create("/thanks")).build();
      return write("see-other", by).thenApply(any -> thanks);
    }

    @PostMapping("/accepted")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void accepted(@RequestParam("by") int by) {
      var unused = write("accepted", by);
    }
  }

  @RestController
  record Routes(RaftHttp<Add, String, Sum> raft, RaftClient<Add, String, Sum> client) {
    @PostMapping("/add")
    Object add(@RequestBody Add add) {
      return raft.write(add);
    }

    @PostMapping("/accepted")
    @ResponseStatus(HttpStatus.ACCEPTED)
    Object accepted(@RequestBody Add add) {
      return raft.write(add);
    }

    @PostMapping("/bound")
    Object bound(
        @RequestBody Add add,
        @RequestHeader(value = "X-User", defaultValue = "") String user,
        @RequestHeader(defaultValue = "") String tenant,
        @CookieValue(defaultValue = "") String login) {
      return raft.write(add);
    }

    @PostMapping("/repeatable")
    Object repeatable(@RequestBody Add add) {
      return raft.writeRepeatable(add, RaftHttp::ok);
    }

    @GetMapping("/cached")
    Object cached() {
      return raft.read("a", sum -> RaftHttp.ok(sum).withHeader("cache-control", "max-age=5"));
    }

    @PostMapping("/orders")
    String order(@RequestBody Order order) {
      return "lines " + order.lines().size();
    }

    @PostMapping("/form")
    Object form(@RequestParam("name") String name, @RequestParam("by") int by) {
      return raft.write(
          new Add(name, by), sum -> WebReply.of(201, "é" + sum.sum()).withHeader("Location", "/x"));
    }

    @PostMapping("/unread")
    Object unread() {
      return raft.write(new Add("unread", 1));
    }

    @PostMapping("/stream")
    Object stream(HttpServletRequest request) throws IOException {
      return raft.write(new Add("stream", request.getInputStream().readAllBytes().length));
    }

    @PostMapping("/twice")
    Object twice(@RequestBody Add add) {
      var steps = raft.forRequest();
      return steps.writeRepeatable(add, RaftHttp::ok).thenComposeAsync(first -> steps.write(add));
    }

    @PostMapping("/pair")
    CompletionStage<WebReply> pair(@RequestBody List<Add> both) {
      var steps = raft.forRequest();
      return steps.write(both.get(0)).thenCompose(first -> steps.write(both.get(1)));
    }

    @PostMapping("/parcels")
    String parcel(@RequestBody Parcel[] parcels) {
      return "parcels " + parcels.length;
    }

    @PostMapping("/shares")
    String shares(@RequestBody Shares shares) {
      return "shares " + shares.cents().length;
    }

    @PostMapping("/visits")
    String visit(@RequestBody Visit visit) {
      return "floor " + visit.floor();
    }

    @PostMapping("/bytes")
    String bytes(@RequestBody byte[] raw) {
      return "bytes " + raw.length;
    }

    @GetMapping("/sums/{name}")
    Object read(@PathVariable("name") String name) {
      return raft.read(name);
    }

    @GetMapping("/absent")
    Object absent() {
      return raft.read(
          "absent",
          sum -> {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND);
          });
    }

    @GetMapping("/wait")
    Object waitForEver() {
      return raft.readWhen(
          "nobody",
          sum -> {
            WAITING.release();
            return false;
          },
          Duration.ofMinutes(10),
          RaftHttp::ok);
    }

    @PostMapping("/bare")
    Object bare(@RequestBody Add add) {
      return client.proposeOnce(add, RequestId.of("bare", "add " + add.by()));
    }

    @PostMapping("/joined")
    Object joined(@RequestBody Add add) {
      return client.propose(add).toCompletableFuture().join();
    }

    @PostMapping("/wrapped")
    CompletionStage<ResponseEntity<WebReply>> wrapped(@RequestBody Add add) {
      return raft.write(add).thenApply(ResponseEntity.created(URI.create("/x"))::body);
    }

    @PostMapping("/wrapped/bare")
    Object wrappedOutcome(@RequestBody Add add) {
      return ResponseEntity.ok(client.propose(add).toCompletableFuture().join());
    }

    @PostMapping("/second-choice")
    Object secondChoice() {
      var steps = raft.forRequest();
      return steps
          .write(new Add("first choice", 1), sum -> WebReply.of(409, sum))
          .thenCompose(declined -> steps.write(new Add("second choice", 1)));
    }

    @PostMapping("/provider")
    Object provider(@RequestBody Add add) {
      var steps = raft.forRequest();
      return CompletableFuture.failedStage(new IOException("Connection reset by peer"))
          .thenCompose(approved -> steps.write(add));
    }

    @GetMapping("/bare/{name}")
    Object bareRead(@PathVariable("name") String name) {
      return client.read(name, ReadLevel.LINEARIZABLE);
    }
  }

  /** Has no field of the node's types. */
  @RestController
  record OtherRoutes(Routes service) {
    @PostMapping("/other")
    String other(@RequestBody Add add) {
      return "length " + String.valueOf(add.name()).length();
    }

    @PostMapping("/indirect")
    Object indirect(@RequestBody Add add) {
      return service.add(add);
    }
  }

  /** Posts JSON, or gets without a body. The headers are pairs of names and values. */
  static CompletableFuture<HttpResponse<String>> send(
      ApplicationContext context, String path, @Nullable String body, String... headers) {
    String port = context.getEnvironment().getRequiredProperty("local.server.port");
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    if (body != null) {
      request
          .POST(HttpRequest.BodyPublishers.ofString(body))
          .header("Content-Type", "application/json");
    }
    for (int i = 0; i < headers.length; i += 2) {
      if (headers[i].equals("Content-Type")) {
        request.setHeader(headers[i], headers[i + 1]);
      } else {
        request.header(headers[i], headers[i + 1]);
      }
    }
    request.timeout(Duration.ofMinutes(3));
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the status and the body. */
  static String answer(
      ApplicationContext context, String path, @Nullable String body, String... headers) {
    var response = send(context, path, body, headers).join();
    return response.statusCode() + " " + response.body();
  }
}
