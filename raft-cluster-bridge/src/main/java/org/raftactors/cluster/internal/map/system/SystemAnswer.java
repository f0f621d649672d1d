package org.raftactors.cluster.internal.map.system;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Arrays;

/** Outcome of a {@link SystemCommand}, or of a {@link SystemQuery}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = SystemAnswer.Done.class, name = "done"),
  @JsonSubTypes.Type(value = SystemAnswer.Stale.class, name = "stale"),
  @JsonSubTypes.Type(value = SystemAnswer.Refused.class, name = "refused")
})
public sealed interface SystemAnswer {

  /**
   * The map is as the command wants it.
   *
   * @param version of that map
   * @param id that the command was given, 0 if none
   */
  record Done(long version, long id) implements SystemAnswer {}

  /**
   * The command was made for another version of the map, and has changed nothing.
   *
   * @param version of the present map
   */
  record Stale(long version) implements SystemAnswer {}

  /**
   * A rule forbids the command, which has changed nothing.
   *
   * @param reason for programs
   * @param text the problem and its remedy, for people
   */
  record Refused(Reason reason, String text) implements SystemAnswer {}

  /** Reasons of a refusal. */
  enum Reason {
    /** There is no map yet: the first leader of the system partition founds it. */
    NOT_FOUNDED,
    /** No map allows this command. */
    INVALID,
    /** It names a node, partition or replica that is not there. */
    UNKNOWN,
    /** The store belongs, or belonged, to a node with another id. */
    STORE_KNOWN,
    /** The node id belongs, or belonged, to a node with another store. */
    NODE_ID_TAKEN,
    /** A node does not know the durable formats that are needed. */
    LEVEL_TOO_LOW,
    /** Another partition has the name. */
    NAME_TAKEN,
    /** Something else has to end first, which it does by itself. */
    BUSY,
    /** Replicas are still needed. */
    IN_USE,
    /** The map knows something newer. */
    OUTDATED,
    /** There are too many already. */
    TOO_MANY,
    /** Not known to this release. */
    OTHER;

    /** Reads a name, that of a later release included. */
    @JsonCreator
    static Reason of(String name) {
      return Arrays.stream(values())
          .filter(reason -> reason.name().equals(name))
          .findFirst()
          .orElse(OTHER);
    }
  }
}
