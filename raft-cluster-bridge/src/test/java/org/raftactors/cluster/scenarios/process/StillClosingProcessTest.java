package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.support.storage.StoreOpening;
import org.slf4j.LoggerFactory;

/** The process before has left its ports, and still closes its store. */
@Tag("release")
@Tag("nodes")
class StillClosingProcessTest {

  /** Has the lock of a store, as a process that has it open, until its input ends. */
  static final class Holder {

    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE);
          FileLock lock = file.lock();
          FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
        out.write(lock.isValid() ? 1 : 0);
        while (System.in.read() >= 0) {
          // Not yet.
        }
      }
    }
  }

  private static final Logger OPENING = (Logger) LoggerFactory.getLogger(StoreOpening.class);

  @TempDir Path directory;

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    OPENING.addAppender(log);
    log.start();
  }

  @AfterEach
  void stopListening() {
    OPENING.detachAppender(log);
  }

  @Test
  void nextProcess_waitsForTheStore() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1");
      cluster.awaitReady();
      cluster.down("n1");
      Path classes =
          Path.of(Holder.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      Process before =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  classes.toString(),
                  Holder.class.getName(),
                  directory.resolve("n1/LOCK").toString())
              .start();
      try {
        assertThat(before.getInputStream().read()).isEqualTo(1);
        RealCluster.Running next = cluster.up("n1");
        await()
            .atMost(LONG)
            .until(() -> !lines.isEmpty() || next.started().toCompletableFuture().isDone());
        before.getOutputStream().close();
        cluster.awaitReady();
        assertThat(lines).anyMatch(line -> line.contains("waits up to"));
      } finally {
        before.destroyForcibly();
      }
    }
  }
}
