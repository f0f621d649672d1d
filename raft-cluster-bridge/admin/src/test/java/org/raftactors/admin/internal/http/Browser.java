package org.raftactors.admin.internal.http;

import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.raftactors.fixtures.Installed;

/** Starts the Chromium of this machine, headless. It downloads nothing and resolves no name. */
final class Browser {

  private Browser() {}

  static ChromeDriver start() {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(Installed.program("chromium", "chromium-browser", "google-chrome").toFile())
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
        new ChromeDriverService.Builder()
            .usingDriverExecutable(Installed.program("chromedriver").toFile())
            .build(),
        options);
  }
}
