package org.raftactors.internal.commands.stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import org.raftactors.RangeChange;

/**
 * The effect of an entry, with its commands still encoded.
 *
 * @param index of the entry
 * @param term of the entry
 * @param millis time of the entry, since 1970
 * @param types type name of each command, the empty text for none
 * @param commands in the order in which they were applied
 * @param generation in force from the entry on
 * @param change of the key range; such an entry has no commands
 * @param outcomes present if the reader has asked for them
 */
public record FollowedEntry(
    long index,
    long term,
    long millis,
    List<String> types,
    List<byte[]> commands,
    long generation,
    Optional<RangeChange> change,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<FollowedOutcomes> outcomes) {

  FollowedEntry with(FollowedOutcomes added) {
    return new FollowedEntry(
        index, term, millis, types, commands, generation, change, Optional.of(added));
  }

  /** {@return the generation; a replica that tells none knows only the first} */
  @Override
  public long generation() {
    return Math.max(generation, 1);
  }

  /** {@return for each command its type name, if it has one} */
  public List<Optional<String>> typeNames() {
    return types.stream().map(type -> Optional.of(type).filter(name -> !name.isEmpty())).toList();
  }
}
