package org.raftactors.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.raftactors.internal.support.codec.MessageNames;
import org.raftactors.internal.support.pekko.LazyMapperSerializer;

/**
 * Pekko's serializers with Jackson, except that the first message makes the mapper. Pekko makes
 * those of all serializers that are configured during each start of an actor system, used or not,
 * and logs an error for each if the application lacks Jackson's module for Scala.
 *
 * <p>These serializers read and write the same bytes as Pekko's. {@code reference.conf} names them,
 * and {@code raft-actors.lazy-jackson = off} switches them off. That works if the application's
 * file is loaded as {@code application.conf} or by {@code ConfigFactory.load(own)}. With {@code
 * own.withFallback(ConfigFactory.load())}, the defaults are resolved before that setting, and the
 * order of the class path decides. Pekko's own serializers need all Jackson modules in the same
 * minor version.
 */
public abstract class LazyJackson extends LazyMapperSerializer {

  private LazyJackson(ExtendedActorSystem system, String bindingName) {
    super(system, bindingName);
  }

  /** CBOR. */
  public static class Cbor extends LazyJackson {

    /**
     * Called by Pekko.
     *
     * @param system actor system that the serialization belongs to
     * @param bindingName of the serializer in the configuration
     */
    public Cbor(ExtendedActorSystem system, String bindingName) {
      super(system, bindingName);
    }

    @Override
    protected Optional<JsonFactory> format() {
      return Optional.of(new CBORFactory());
    }
  }

  /** CBOR of this project's own messages, under names that outlive a move of their classes. */
  public static final class NamedCbor extends Cbor {

    /** Pekko puts the version of a message behind it, if there is a migration. */
    private static final char END_OF_NAME = '#';

    private final MessageNames names;

    /**
     * Called by Pekko.
     *
     * @param system actor system that the serialization belongs to
     * @param bindingName of the serializer in the configuration
     */
    public NamedCbor(ExtendedActorSystem system, String bindingName) {
      super(system, bindingName);
      this.names =
          new MessageNames(system.settings().config(), system.dynamicAccess().classLoader());
    }

    @Override
    public String manifest(Object message) {
      return renamed(super.manifest(message), names::nameOf);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return super.fromBinary(bytes, renamed(manifest, names::classOf));
    }

    private static String renamed(String manifest, UnaryOperator<String> change) {
      int end = manifest.indexOf(END_OF_NAME);
      return end < 0
          ? change.apply(manifest)
          : change.apply(manifest.substring(0, end)) + manifest.substring(end);
    }
  }

  /** JSON. */
  public static final class Json extends LazyJackson {

    /**
     * Called by Pekko.
     *
     * @param system actor system that the serialization belongs to
     * @param bindingName of the serializer in the configuration
     */
    public Json(ExtendedActorSystem system, String bindingName) {
      super(system, bindingName);
    }

    @Override
    protected Optional<JsonFactory> format() {
      return Optional.empty();
    }
  }
}
