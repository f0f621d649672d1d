package org.raftactors.journal.internal.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.raftactors.Codec;
import org.raftactors.journal.internal.machine.In;
import org.raftactors.journal.internal.machine.Out;

/**
 * A command of the leases' state machine. Each may be applied late or several times. A holder has a
 * random id, and numbers its attempts to acquire the lease.
 *
 * <p>Its bytes are the version 1, the kind and its fields, as {@link Out} writes them. A holder's
 * id has 16 bytes, a grant number is a fixed number, and a duration is in milliseconds.
 *
 * <pre>
 * 0 acquire  name of the lease, owner name, holder's id, number of the attempt, duration
 * 1 renew    count of grants, grant numbers
 * 2 release  name of the lease, holder's id, number of the attempt
 * </pre>
 */
public sealed interface LeaseCommand {

  /** The most grants that one renewal names. */
  int MOST_GRANTS = 1000;

  /** The format of commands in the log. */
  Codec<LeaseCommand> CODEC =
      In.codec("a command of the lease", LeaseCommand::write, LeaseCommand::read);

  /** Asks for a lease, which expires if it is not renewed for the given milliseconds. */
  record Acquire(String name, String owner, UUID holder, long attempt, long millis)
      implements LeaseCommand {

    void write(Out out) {
      writeId(out.text(name).text(owner), holder).number(attempt).number(millis);
    }

    static Acquire read(In in) {
      return new Acquire(in.text(), in.text(), readId(in), in.number(), in.number());
    }
  }

  /** Extends those of the grants that have not ended. */
  record Renew(List<Long> grants) implements LeaseCommand {}

  /**
   * Frees a lease that was granted to this attempt or an earlier attempt of the holder. It names no
   * grant, because the holder may never have received the answer to its attempt.
   */
  record Release(String name, UUID holder, long attempt) implements LeaseCommand {}

  private static void write(LeaseCommand command, Out out) {
    if (command instanceof Acquire acquire) {
      acquire.write(out.number(0));
    } else if (command instanceof Renew renew) {
      writeGrants(out.number(1), renew.grants());
    } else {
      Release release = (Release) command;
      writeId(out.number(2).text(release.name()), release.holder()).number(release.attempt());
    }
  }

  private static LeaseCommand read(In in) {
    return switch (in.upTo(2)) {
      case 0 -> Acquire.read(in);
      case 1 -> new Renew(readGrants(in));
      default -> new Release(in.text(), readId(in), in.number());
    };
  }

  private static Out writeId(Out out, UUID id) {
    return out.fixed(id.getMostSignificantBits()).fixed(id.getLeastSignificantBits());
  }

  private static UUID readId(In in) {
    return new UUID(in.fixed(), in.fixed());
  }

  /** Writes a list of grant numbers. */
  static void writeGrants(Out out, List<Long> grants) {
    out.number(grants.size());
    grants.forEach(out::fixed);
  }

  /** Reads a list of grant numbers. */
  static List<Long> readGrants(In in) {
    List<Long> grants = new ArrayList<>();
    for (int left = in.upTo(MOST_GRANTS); left > 0; left--) {
      grants.add(in.fixed());
    }
    return grants;
  }
}
