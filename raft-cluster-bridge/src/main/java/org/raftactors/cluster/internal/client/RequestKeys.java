package org.raftactors.cluster.internal.client;

import java.util.List;
import java.util.Optional;
import org.raftactors.Codecs;
import org.raftactors.internal.support.monitoring.LogText;

/** Finds the keys of requests by {@link Codecs#withKeys}, and checks the keys that callers give. */
public final class RequestKeys<C, Q> {

  /** A request has no key, or another key than the codecs name. */
  public static final class WrongKey extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    WrongKey(String message) {
      super(message);
    }
  }

  private final Codecs<C, Q, ?> codecs;

  /** True if all requests go to one partition, so that they need no key. */
  private final boolean optional;

  public RequestKeys(Codecs<C, Q, ?> codecs, boolean optional) {
    this.codecs = codecs;
    this.optional = optional;
  }

  public String ofCommand(C command) {
    return codecs.keyOfCommand(command).orElseGet(() -> unnamed("commands"));
  }

  public String ofQuery(Q query) {
    return codecs.keyOfQuery(query).orElseGet(() -> unnamed("queries"));
  }

  /** Throws unless {@link #ofCommand} can find keys. */
  public void requireForCommands() {
    if (!codecs.namesKeysOfCommands() && !optional) {
      throw missing("commands");
    }
  }

  private String unnamed(String kind) {
    if (!optional) {
      throw missing(kind);
    }
    return "";
  }

  private static WrongKey missing(String kind) {
    return new WrongKey(
        "the request has no key, and the client's codecs do not name the keys of "
            + kind
            + ": give a key, or use codecs from Codecs.withKeys");
  }

  /**
   * Refuses a command whose key is not among those that it is proposed with.
   *
   * @param others the further keys of a batch
   */
  public static <C> void checkCommand(
      Codecs<C, ?, ?> codecs, C command, String key, List<String> others) {
    Optional<String> own = codecs.keyOfCommand(command);
    if (own.isPresent() && !own.get().equals(key) && !others.contains(own.get())) {
      throw wrong(command, own.get(), key);
    }
  }

  /** Refuses a query whose key is not the key that it is read with. */
  public void checkQuery(Q query, String key) {
    Optional<String> own = codecs.keyOfQuery(query);
    if (own.isPresent() && !own.get().equals(key)) {
      throw wrong(query, own.get(), key);
    }
  }

  private static WrongKey wrong(Object request, String own, String given) {
    return new WrongKey(
        ("a %s was given the key %s, but Codecs.withKeys names its key as %s. It could"
                + " reach a partition that does not own its state: give its own key, or no key")
            .formatted(request.getClass().getName(), LogText.key(given), LogText.key(own)));
  }
}
