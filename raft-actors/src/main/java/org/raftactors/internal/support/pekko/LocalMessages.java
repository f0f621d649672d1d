package org.raftactors.internal.support.pekko;

import java.lang.reflect.Field;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import scala.collection.immutable.Set;

/**
 * Exempts the library's messages from {@code pekko.actor.serialize-messages}, which would drop
 * those that never leave their actor system. A list of exempt prefixes that already names a package
 * of the library stays as it is, so that a test can check some of these messages.
 *
 * <p>A line in {@code reference.conf} cannot do this. Pekko's own file assigns the whole list, so
 * the order of the class path would decide, and an application's list would replace both.
 */
public final class LocalMessages extends AbstractExtensionId<LocalMessages>
    implements Extension, ExtensionIdProvider {

  private static final LocalMessages ID = new LocalMessages();
  private static final String PREFIX = "org.raftactors.";

  /** Copied settings list the extension a second time, and Pekko starts it once for each id. */
  @Override
  public LocalMessages lookup() {
    return ID;
  }

  @Override
  public LocalMessages createExtension(ExtendedActorSystem system) {
    ActorSystem.Settings settings = system.settings();
    Set<String> exempt = settings.NoSerializationVerificationNeededClassPrefix();
    if (settings.SerializeAllMessages() && !exempt.exists(each -> each.startsWith(PREFIX))) {
      try {
        Field field =
            ActorSystem.Settings.class.getDeclaredField(
                "NoSerializationVerificationNeededClassPrefix");
        field.setAccessible(true);
        field.set(settings, exempt.incl(PREFIX));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(
            "pekko.actor.serialize-messages = on: with this version of Pekko, add \"%s\" to pekko.actor.no-serialization-verification-needed-class-prefix"
                .formatted(PREFIX),
            e);
      }
    }
    return this;
  }
}
