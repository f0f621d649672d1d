package org.raftactors.internal.support.pekko;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.util.ManifestInfo;
import org.slf4j.LoggerFactory;

/**
 * Refuses versions of Pekko, Scala and Jackson with which Raft Actors would fail later. Without
 * this check, a missing class would end the JVM at its first use, which may be on all nodes at once
 * and long after their start. Each method throws an {@code IllegalStateException} with one sentence
 * that names the supported and the found versions.
 *
 * <p>What may work gets only a warning, once in a JVM. That is a later minor version of Pekko than
 * the tested one, which keeps Pekko's API but may change its internals, and a mix of Jackson's
 * versions that passes a trial.
 *
 * <p>The check cannot see mixed versions of Pekko's modules within one fat jar.
 */
public final class Versions {

  /** The lowest minor version of Pekko 1 for the replicated journal. */
  public static final int PEKKO_OF_JOURNAL = 2;

  /** The highest minor version of Pekko 1 that is tested. */
  static final int NEWEST_PEKKO = 7;

  /** The lowest minor version of Jackson 2, which Pekko 1.2 and later need themselves. */
  static final int JACKSON = 18;

  /** The minor version of Jackson 2 that comes with Pekko 1.1. */
  static final int JACKSON_OF_LOWEST_PEKKO = 17;

  /** A codec also works outside an actor system, and then needs only this version. */
  private static final int JACKSON_OF_CODECS = 16;

  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private Versions() {}

  /** Checks everything, at the start of a node, a client or a plugin. */
  public static void require(ClassicActorSystemProvider system) {
    require();
    withOtherModules(system).forEach(pekko -> refuse(refusal(pekko)));
  }

  /** Checks what can be known without an actor system. */
  public static void require() {
    refuse(refusal(FoundPekko.HERE, FoundJackson.HERE, FoundJackson::passesTrial));
    if (!HAS_WARNED.getAndSet(true)) {
      warnings(FoundPekko.HERE, FoundJackson.HERE)
          .forEach(LoggerFactory.getLogger(Versions.class)::warn);
    }
  }

  /**
   * Checks for a serializer, which is the first code of Raft Actors that an actor system runs.
   * Pekko makes all serializers even if the application starts no part of Raft Actors, so this
   * refuses only what would break the actor system anyway, or lose the application's data.
   *
   * @return the given system
   */
  public static ExtendedActorSystem requireForSerializer(ExtendedActorSystem system) {
    refuse(FoundPekko.HERE.refusal());
    refuse(ScalaModule.refusal(system.settings().config(), system.dynamicAccess()));
    return system;
  }

  /** Checks for a codec, which an application often makes before its actor system. */
  public static void requireForCodec() {
    if (FoundJackson.HERE.fails(JACKSON_OF_CODECS, FoundJackson::passesTrial)) {
      refuse(Optional.of(unsupported(FoundPekko.HERE, FoundJackson.HERE)));
    }
  }

  /** Gives the sentence for a part that needs a later minor version of Pekko than there is. */
  public static Optional<String> tooOldFor(
      String part, int lowestMinor, ClassicActorSystemProvider system) {
    return withOtherModules(system).stream()
        .filter(pekko -> pekko.isBefore(lowestMinor))
        .map(pekko -> pekko.unsupported(part, lowestMinor))
        .findFirst();
  }

  /**
   * Gives the found Pekko, and one for each module whose jar names another version. Pekko itself
   * refuses mixed versions before it starts any extension, unless {@code pekko.fail-mixed-versions}
   * is off. Each version must then be in the range.
   */
  private static List<FoundPekko> withOtherModules(ClassicActorSystemProvider system) {
    FoundPekko here = FoundPekko.HERE;
    List<FoundPekko> all = new ArrayList<>(List.of(here));
    var ofJars = ManifestInfo.get(system).versions();
    for (String module : FoundPekko.SAMPLES.keySet()) {
      String version = ofJars.contains(module) ? ofJars.apply(module).version() : here.version();
      if (!version.equals(here.version())) {
        String mix = "%s in %s, beside Pekko %s".formatted(version, module, here.version());
        all.add(new FoundPekko(mix, here.builds()));
      }
    }
    return all;
  }

  private static Optional<String> refusal(FoundPekko pekko) {
    return pekko.refusal().isEmpty() && pekko.isBefore(FoundPekko.LOWEST_MINOR)
        ? Optional.of(pekko.unsupported("Raft Actors", FoundPekko.LOWEST_MINOR))
        : pekko.refusal();
  }

  static Optional<String> refusal(FoundPekko pekko, FoundJackson jackson, BooleanSupplier trial) {
    if (refusal(pekko).isPresent()) {
      return refusal(pekko);
    }
    return jackson.fails(lowestJackson(pekko), trial)
        ? Optional.of(unsupported(pekko, jackson))
        : Optional.empty();
  }

  static List<String> warnings(FoundPekko pekko, FoundJackson jackson) {
    List<String> warnings = new ArrayList<>();
    if (pekko.isAfter(NEWEST_PEKKO)) {
      warnings.add(
          ("This release of Raft Actors is tested up to Pekko 1.%d, and this application has Pekko"
                  + " %s. That should work, but test it before you use it in production.")
              .formatted(NEWEST_PEKKO, pekko.version()));
    }
    if (!jackson.isUniform()) {
      warnings.add(unsupported(pekko, jackson) + " They pass a short trial, so the start goes on.");
    }
    return warnings;
  }

  private static String unsupported(FoundPekko pekko, FoundJackson jackson) {
    return jackson.unsupported(lowestJackson(pekko), pekko.version());
  }

  private static int lowestJackson(FoundPekko pekko) {
    return pekko.isAfter(FoundPekko.LOWEST_MINOR) ? JACKSON : JACKSON_OF_LOWEST_PEKKO;
  }

  private static void refuse(Optional<String> reason) {
    if (reason.isPresent()) {
      throw new IllegalStateException(reason.get());
    }
  }
}
