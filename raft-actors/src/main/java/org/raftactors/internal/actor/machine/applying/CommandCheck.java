package org.raftactors.internal.actor.machine.applying;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.commands.post.Hold;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * A leader's look at a command before it enters the log: one whose bytes are damaged, or that this
 * release cannot decode, would stop every replica that is to apply it. What was decoded here goes
 * with whoever waits for the outcome, so that it is not decoded again. Keeps nothing.
 */
public final class CommandCheck {

  private final ThrottledLog log;
  private final Codec<?> codec;
  private final Codecs<?, ?, ?> codecs;
  private final Tracing tracing;
  private final Posts posts;
  private final ReplicaSpec spec;
  private final String label;
  private final int maxBytes;

  public CommandCheck(
      ReplicaBlueprint<?, ?, ?> blueprint, ThrottledLog log, ActorSystem<?> system) {
    this.tracing = Tracing.get(system);
    this.posts = Posts.get(system);
    this.spec = blueprint.spec();
    this.log = log;
    this.codecs = blueprint.codecs();
    this.codec = blueprint.codecs().command();
    this.label = blueprint.label();
    this.maxBytes = blueprint.settings().core().maxEntryBytes();
  }

  /** Returns the keys that take no write at present. */
  public Hold hold() {
    return posts.holdOf(spec);
  }

  /**
   * Tells whether the key of a caller's command is held.
   *
   * @param position of the request's key; null for a plain proposal, which has none
   */
  @SuppressWarnings("unchecked") // by the same codecs
  public boolean isHeld(Object command, @Nullable Long position) {
    Hold hold = hold();
    try {
      return !hold.isEmpty()
          && hold.rejects(
              ((Codecs<Object, ?, ?>) codecs).keyOfCommand(command).orElse(null), position);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      log.error("{} refuses a command, whose key cannot be found", label, LogText.redact(e));
      return true;
    }
  }

  /** Tells whether the core refuses the command for its size: then it is not decoded. */
  public boolean isTooLarge(Payload command) {
    return command.length() > maxBytes;
  }

  /**
   * Decodes a command.
   *
   * @param from receiver of the outcome, for error messages
   * @return the command, or null if it must not enter the log
   */
  public @Nullable Object decode(Payload command, Object from) {
    return isIntact(command, from)
        ? decode(command.bytes(), command.offset(), command.length(), from)
        : null;
  }

  /** Decodes the commands of an exactly-once entry; null if any of them must not enter the log. */
  public @Nullable List<Object> decode(Body body, Object from) {
    List<Object> commands = new ArrayList<>(body.commands().size());
    for (Command command : body.commands()) {
      Object decoded = decode(command, from);
      if (decoded == null) {
        return null;
      }
      commands.add(decoded);
    }
    return commands;
  }

  public @Nullable Object decode(Command command, Object from) {
    return decode(command.bytes(), command.offset(), command.length(), from);
  }

  /** Tells whether each message has the key that it was sent to, if the codecs name keys. */
  public boolean fitsTargets(Body body, List<Object> commands) {
    Packet packet = body.packet();
    for (int i = 0; packet != null && i < commands.size(); i++) {
      if (!fitsTarget(packet.letters().get(i).to(), commands.get(i))) {
        return false;
      }
    }
    return true;
  }

  @SuppressWarnings("unchecked") // by the same codecs
  public boolean fitsTarget(String to, Object command) {
    try {
      return ((Codecs<Object, ?, ?>) codecs).keyOfCommand(command).orElse(to).equals(to);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      log.error("{} refuses a message, whose key cannot be found", label, LogText.redact(e));
      return false;
    }
  }

  /**
   * Tells whether the codec reads the commands of a timer or ticket. They were checked when they
   * were stored, but perhaps by an earlier release of the application.
   *
   * @param consequence the replica's reaction to an unreadable command, for the log
   */
  public boolean readsDeferred(Body body, String consequence) {
    try {
      for (Command command : body.commands()) {
        Objects.requireNonNull(
            CodecCalls.decode(codec, command.bytes(), command.offset(), command.length()));
      }
      return true;
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      log.error(
          "{} {}, because its codec cannot read the command. Timers and tickets keep their"
              + " commands across upgrades: deploy a codec that reads the old form, or cancel the"
              + " timer or roll the ticket back",
          label,
          consequence,
          LogText.redact(e));
      return false;
    }
  }

  /** Reads an exactly-once request; null if it must not enter the log. */
  public @Nullable ExactlyOnceEntry readExactlyOnceEntry(Payload request, Object from) {
    if (!isIntact(request, from)) {
      return null;
    }
    try {
      ExactlyOnceEntry entry = ExactlyOnceEntry.decode(request);
      boolean ofLeader =
          entry instanceof ExactlyOnceEntry.Fire
              || Recorded.isIn(request)
              || (entry instanceof ExactlyOnceEntry.Decide && !entry.body().isEmpty());
      if (!ofLeader) {
        return entry;
      }
      log.error(
          "{} refuses a request from {}: only a leader names the command of a timer or ticket that"
              + " is applied, or records an outcome",
          label,
          from);
    } catch (IllegalArgumentException e) {
      log.error(
          "{} refuses a request from {}, which it cannot read: {}", label, from, e.getMessage());
    }
    return null;
  }

  private boolean isIntact(Payload command, Object from) {
    if (!command.isIntact()) {
      log.error(
          "{} refuses a command of {} bytes from {}: they are not those that were proposed. Its"
              + " proposer must not change them afterwards; if it does not, look for bad memory",
          label,
          command.length(),
          from);
      return false;
    }
    return true;
  }

  private @Nullable Object decode(byte[] bytes, int offset, int length, Object from) {
    try {
      Object decoded =
          tracing.ofNoRequest().call(() -> CodecCalls.decodeNew(codec, bytes, offset, length));
      if (decoded != null) {
        return decoded;
      }
      log.error("{} refuses a command from {}: it decodes to null", label, from);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      log.error(
          "{} refuses a command of {} bytes from {}, which its codec cannot read. The sender is a"
              + " client of another application, or of a newer version of this application. In the"
              + " latter case, upgrade this node",
          label,
          length,
          from,
          LogText.redact(e));
    }
    return null;
  }
}
