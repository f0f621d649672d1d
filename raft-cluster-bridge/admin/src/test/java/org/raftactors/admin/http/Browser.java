package org.raftactors.admin.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.util.Optional;
import java.util.stream.Stream;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Starts the Chromium of this machine, headless. It downloads nothing and resolves no name. */
final class Browser {

  private Browser() {}

  static ChromeDriver start() {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(find("chromium", "chromium-browser", "google-chrome"))
            .addArguments(
                "--headless=new",
                "--no-sandbox", // its sandbox does not start as root, as in containers
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    return new ChromeDriver(
        new ChromeDriverService.Builder().usingDriverExecutable(find("chromedriver")).build(),
        options);
  }

  /** Skips the test if the program is missing, unless the environment demands all tools. */
  private static File find(String... names) {
    Optional<File> found =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .flatMap(directory -> Stream.of(names).map(name -> new File(directory, name)))
            .filter(file -> file.isFile() && file.canExecute())
            .findFirst();
    String missing = names[0] + " is not on the PATH";
    assumeTrue(found.isPresent() || "1".equals(System.getenv("RAFT_REQUIRE_TOOLS")), missing);
    return found.orElseThrow(() -> new AssertionError(missing + ", and RAFT_REQUIRE_TOOLS is 1"));
  }
}
