package org.raftactors.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.testkit.internal.ports.FreePorts;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.FileSystemUtils;

/** Gives a context the settings of {@link RaftTest}. Equal instances let tests share a context. */
record TestNode() implements ContextCustomizerFactory, ContextCustomizer {

  private static final List<String> EMPTY =
      List.of(
          "pekko.remote.artery.bind.hostname",
          "pekko.remote.artery.bind.port",
          "pekko.cluster.seed-nodes",
          "raft-actors.node.cluster-id",
          "raft-actors.node.replaces",
          "raft-actors.discovery.service-name",
          "raft-actors.log-archive.directory",
          "raft-actors.log-archive.store",
          "raft-actors.periodic-backups.directory",
          "raft-actors.partition.snapshot-directory",
          "raft-actors.persistence.rocksdb.store.mark-directory");

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    return this;
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration merged) {
    Path directory;
    try {
      directory = Files.createTempDirectory("raft-test");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Spring destroys the first bean last, and so after the actor system has closed its files.
    ((DefaultSingletonBeanRegistry) context.getBeanFactory())
        .registerDisposableBean(
            "raftTestDirectory", () -> FileSystemUtils.deleteRecursively(directory));
    int port = FreePorts.one();
    Map<String, Object> settings = new HashMap<>();
    EMPTY.forEach(name -> settings.put(name, ""));
    settings.put("pekko.remote.artery.canonical.hostname", "127.0.0.1");
    settings.put("pekko.remote.artery.canonical.port", port);
    settings.put("pekko.cluster.jmx.enabled", false);
    settings.put("raft-actors.node.node-id", "n1");
    settings.put("raft-actors.node.initial-nodes", "n1@127.0.0.1:" + port);
    settings.put("raft-actors.node.bootstrap", true);
    settings.put("raft-actors.node.form-cluster", true);
    settings.put("raft-actors.node.join", false);
    settings.put("raft-actors.replication-link.port", 0);
    settings.put("raft-actors.admin.server.port", false);
    settings.put("raft-actors.spring.exit-jvm", false);
    settings.put(
        "raft-actors.persistence.rocksdb.store.directory", directory.resolve("n1").toString());
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("@RaftTest", settings));
  }
}
