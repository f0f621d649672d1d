package org.raftactors.examples.internals;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.http.WebRoutes;
import org.raftactors.http.WebServer;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** No thread of the library inherits the thread-local values of the caller that has caused it. */
class ThreadRulesTest {

  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

  /** Calls that make a thread which inherits, or a pool or factory of such threads. */
  private static final Pattern INHERITS =
      Pattern.compile(
          String.join(
              "|",
              "java.lang.Thread.<init>\\((?!.*boolean).*",
              "java.util.Timer.<init>.*",
              "java.util.concurrent.Executors.(new|default)\\w+\\((?!.*ThreadFactory).*",
              "java.util.concurrent.\\w*(PoolExecutor|JoinPool).<init>\\((?!.*ThreadFactory).*",
              ".*ThreadFactory(Builder)?.(<init>|withName).*"));

  private static final List<String> MAY_CALL =
      List.of(
          "org.raftactors.internal.support.process.Threads",
          "org.raftactors.http.SharedThread"); // It calls Netty's factory through Threads.

  @BeforeEach
  void signIn() {
    USER.set("administrator");
  }

  @AfterEach
  void signOut() {
    USER.remove();
  }

  @Test
  @Tag("long")
  void library_makesItsThreadsOnlyThroughThreads() {
    var library =
        new ClassFileImporter()
            .withImportOption(location -> !location.contains("/target/test-"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("org/raftactors/examples/"))
            .importPackages("org.raftactors");

    List<String> calls =
        library.stream()
            .filter(type -> MAY_CALL.stream().noneMatch(type.getName()::startsWith))
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access -> access instanceof JavaCodeUnitAccess)
            .filter(access -> INHERITS.matcher(access.getTarget().getFullName()).matches())
            .map(access -> access.getDescription())
            .toList();

    assertThat(calls).as("use Threads, or StoreThreads in the module of RocksDB").isEmpty();
  }

  @Test
  void dispatchersAndExecutors_runTasksWithoutTheCallersValues() {
    Config config = ConfigFactory.load("raft-spring.conf");
    ActorTestKit kit = ActorTestKit.create(config);
    try {
      ActorSystem system = kit.system().classicSystem();
      ProcessEnvironment process = ProcessEnvironment.of(kit.system());
      Map<String, Executor> executors = new TreeMap<>();
      executors.put("the process's pool", process.executor());
      executors.put("the process's threads", task -> process.startThread("test", task));
      executors.put("the default of the starter's system", system.dispatcher());
      for (var setting : config.withOnlyPath("raft-actors").entrySet()) {
        if (setting.getKey().endsWith(".type")
            && setting.getValue().unwrapped().toString().endsWith("Dispatcher")) {
          String id = setting.getKey().replaceFirst("\\.type$", "");
          executors.put(id, system.dispatchers().lookup(id));
        }
      }
      assertThat(executors).containsKey("raft-actors.node.dispatcher");

      Map<String, String> inherited = new TreeMap<>();
      executors.forEach((id, each) -> userOn(each).ifPresent(user -> inherited.put(id, user)));
      assertThat(inherited).as("name an executor whose threads come from Threads").isEmpty();
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void webServer_passesTheOpenersValuesToNoThread() throws Exception {
    List<String> heirs = new CopyOnWriteArrayList<>();
    var tenant =
        new InheritableThreadLocal<String>() {
          @Override
          protected String childValue(String value) {
            heirs.add(Arrays.toString(Thread.currentThread().getStackTrace()));
            return value;
          }
        };
    tenant.set("first");
    try {
      WebServer.open("127.0.0.1", 0, new WebRoutes()).close();
    } finally {
      tenant.remove();
    }

    assertThat(heirs).isEmpty();
  }

  /** An executor may run a task on the caller's own thread. */
  private static Optional<String> userOn(Executor executor) {
    Thread caller = Thread.currentThread();
    return CompletableFuture.supplyAsync(
            () ->
                Optional.ofNullable(USER.get())
                    .filter(any -> !caller.equals(Thread.currentThread())),
            executor)
        .join();
  }
}
