package org.raftactors.journal.internal.lease;

import java.util.List;
import org.raftactors.Codec;
import org.raftactors.journal.internal.machine.In;
import org.raftactors.journal.internal.machine.Out;

/**
 * An answer of the leases' state machine.
 *
 * <p>Its bytes are the version 1, the kind and its fields, as in a {@link LeaseCommand}.
 *
 * <pre>
 * 0 granted   grant number
 * 1 held      owner name
 * 2 renewed   count and numbers of the grants that had ended
 * 3 full      nothing
 * 4 not held  nothing
 * </pre>
 */
public sealed interface LeaseAnswer {

  /** The format of answers. */
  Codec<LeaseAnswer> CODEC =
      In.codec("an answer of the lease", LeaseAnswer::write, LeaseAnswer::read);

  /** The attempt has the lease under this grant number. */
  record Granted(long grant) implements LeaseAnswer {}

  /** Another holder, or a later attempt of the same holder, has the lease. */
  record Held(String owner) implements LeaseAnswer {}

  /** The lease is free, but the state has no room for it. */
  record Full() implements LeaseAnswer {}

  /** The grants of a renewal were extended, except for those that had ended. */
  record Renewed(List<Long> ended) implements LeaseAnswer {}

  /** After a release, the attempt does not have the lease. After a query, nobody has it. */
  record NotHeld() implements LeaseAnswer {}

  private static void write(LeaseAnswer answer, Out out) {
    if (answer instanceof Granted granted) {
      out.number(0).fixed(granted.grant());
    } else if (answer instanceof Held held) {
      out.number(1).text(held.owner());
    } else if (answer instanceof Renewed renewed) {
      LeaseCommand.writeGrants(out.number(2), renewed.ended());
    } else {
      out.number(answer instanceof Full ? 3 : 4);
    }
  }

  private static LeaseAnswer read(In in) {
    return switch (in.upTo(4)) {
      case 0 -> new Granted(in.fixed());
      case 1 -> new Held(in.text());
      case 2 -> new Renewed(LeaseCommand.readGrants(in));
      case 3 -> new Full();
      default -> new NotHeld();
    };
  }
}
