package org.raftactors.internal.support.pekko;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.apache.pekko.serialization.jackson.JacksonSerializer;

/** Pekko's internal serializer with Jackson, which gets its mapper only when a message needs it. */
public abstract class LazyMapperSerializer extends JacksonSerializer {

  protected LazyMapperSerializer(ExtendedActorSystem system, String bindingName) {
    super(Versions.requireForSerializer(system), bindingName, null);
  }

  /** Gives the format of the bytes, or nothing for JSON. */
  protected abstract Optional<JsonFactory> format();

  /** The mapper, which Pekko keeps by the name of the serializer. */
  @Override
  public ObjectMapper objectMapper() {
    return JacksonObjectMapperProvider.get(system()).getOrCreate(bindingName(), format());
  }
}
