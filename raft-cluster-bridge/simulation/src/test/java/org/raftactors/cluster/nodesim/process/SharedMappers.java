package org.raftactors.cluster.nodesim.process;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperFactory;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProviderSetup;

/**
 * Gives all actor systems with the same settings for Jackson the same mappers, because a new mapper
 * takes long to learn the classes of the messages. A mapper knows no actor system: Pekko names the
 * system for each message.
 */
final class SharedMappers extends JacksonObjectMapperFactory {

  private record Key(String binding, Config settings) {}

  private static final Map<Key, ObjectMapper> MAPPERS = new ConcurrentHashMap<>();

  private final Config settings;

  private SharedMappers(Config settings) {
    this.settings = settings;
  }

  /** Returns the setup for an actor system with this configuration. */
  static Setup setupFor(Config config) {
    return JacksonObjectMapperProviderSetup.create(
        new SharedMappers(config.getConfig("pekko.serialization.jackson")));
  }

  /** Pekko configures the mapper again for each system, which changes nothing. */
  @Override
  public ObjectMapper newObjectMapper(String binding, JsonFactory format) {
    return MAPPERS.computeIfAbsent(
        new Key(binding, settings), any -> super.newObjectMapper(binding, format));
  }
}
