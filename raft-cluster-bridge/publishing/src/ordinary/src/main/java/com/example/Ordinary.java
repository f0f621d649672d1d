package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Knows nothing of the library. It prints what it observes of itself, in lines that begin with ">
 * ".
 */
@SpringBootApplication
public class Ordinary {

  public record Visit(LocalDate day) {}

  @Entity(name = "Profile")
  public static class Profile {
    @Id public long id = 1;

    @JdbcTypeCode(SqlTypes.JSON)
    public Map<String, Object> data = new TreeMap<>(Map.of("blocked", List.of("mallory")));

    @JdbcTypeCode(SqlTypes.JSON)
    public Visit visit = new Visit(LocalDate.of(2020, 2, 3));
  }

  public static class Card {
    public String getNumber() {
      return "1111222233334444";
    }

    @JsonProperty
    public String getMasked() {
      return "****4444";
    }
  }

  @RestController
  record Routes(EntityManager database) {
    @GetMapping("/profile")
    Map<String, Object> profile() {
      return database.find(Profile.class, 1L).data;
    }

    @GetMapping("/card")
    Card card() {
      return new Card();
    }
  }

  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(Ordinary.class, args)) {
      var database = context.getBean(EntityManager.class);
      context
          .getBean(TransactionTemplate.class)
          .executeWithoutResult(any -> database.persist(new Profile()));
      say(
          "column",
          context
              .getBean(JdbcTemplate.class)
              .queryForObject("select visit from Profile", String.class));
      say("profile", get(context, "/profile", "application/json", "secret"));
      say("card", get(context, "/card", "application/json", "secret"));
      say("card as CBOR", get(context, "/card", "application/cbor", "secret"));
      say("wrong password", get(context, "/card", "application/json", "wrong"));
      for (var routes : context.getBeansOfType(RequestMappingHandlerAdapter.class).values()) {
        say(
            "converters",
            routes.getMessageConverters().stream()
                .map(each -> each.getClass().getSimpleName())
                .toList());
      }
      sayModules("com.fasterxml.jackson.databind.Module");
      sayModules("tools.jackson.databind.JacksonModule");
      System.getProperties().keySet().forEach(name -> say("property", name));
      sayFiles("while it runs");
    }
    sayFiles("after its stop");
  }

  private static String get(ApplicationContext context, String path, String type, String password)
      throws Exception {
    String port = context.getEnvironment().getProperty("local.server.port");
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Accept", type)
            .header(
                "Authorization", "Basic " + HttpHeaders.encodeBasicAuth("ann", password, UTF_8));
    var answer =
        HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    return answer.statusCode()
        + " "
        + answer.body().replaceAll("\"timestamp\":\"[^\"]*\"|[^ -~]", "");
  }

  private static void sayModules(String service) throws IOException {
    for (URL file :
        Collections.list(ClassLoader.getSystemResources("META-INF/services/" + service))) {
      say("module", file.getPath().replaceFirst(".*/([^/]+)-\\d[^/]*\\.jar!.*", "$1"));
    }
  }

  private static void sayFiles(String when) throws IOException {
    for (String folder : List.of("user.dir", "java.io.tmpdir")) {
      Path root = Path.of(System.getProperty(folder));
      try (Stream<Path> files = Files.walk(root)) {
        files.forEach(
            file ->
                say(folder + " " + when, root.relativize(file).toString().replaceAll("\\d+", "N")));
      }
    }
  }

  private static void say(String subject, Object value) {
    System.out.println("> " + subject + ": " + value);
  }
}
