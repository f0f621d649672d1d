package org.raftactors.cluster.rows;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Silences the log for a class whose simulated replicas crash by the hundred. */
final class WithoutLog implements BeforeAllCallback, AfterAllCallback {

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private Level before = Level.WARN;

  @Override
  public void beforeAll(ExtensionContext context) {
    before = root.getLevel();
    root.setLevel(Level.OFF);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    root.setLevel(before);
  }
}
