package org.raftactors.state.internal.rows;

import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.RejectCause;
import org.raftactors.ReplicaContext;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;

/** Checks and encodes the commands that a key sends or schedules. */
record OwnCommands(ReplicaContext replica) {

  Post.Context host() {
    if (!(replica instanceof Post.Context host)) {
      throw new IllegalStateException(
          "Rows.send needs the context of a running replica, which a wrapper of the factory must"
              + " pass on unchanged. Test a state machine that sends with DiskSimulation");
    }
    return host;
  }

  @SuppressWarnings("unchecked") // The codec throws at a command of another type.
  private byte[] encode(Call call, Object command) {
    Codec<Object> codec = (Codec<Object>) host().commands();
    byte[] body = call.encode(codec, command, Letter.MAX_WEIGHT);
    call.verify(check -> check.verify(codec, command, body));
    return body;
  }

  byte[] encodeMessage(Call call, String to, Object command) {
    byte[] body;
    try {
      body = encode(call, command);
    } catch (ValueTooLargeException e) {
      throw new Declined(RejectCause.MESSAGE_TOO_LARGE);
    }
    call.verify(check -> checkKey(to, command, "Rows.send(command) finds the target by itself"));
    return body;
  }

  byte[] encodeScheduled(Call call, String key, Object command) {
    byte[] body = encode(call, command);
    checkKey(key, command, "a key can schedule only its own commands");
    return body;
  }

  /** A command for another key would stall its pair, long after its caller has gone. */
  private void checkKey(String target, Object command, String rule) {
    if (!host().keyOf(command).orElse(target).equals(target)) {
      throw new CodecException(
          "the %s names another key than its target: %s"
              .formatted(command.getClass().getName(), rule));
    }
  }

  String targetOf(Object command) {
    String rule = "Rows.send(command) needs Codecs.withKeys: add that, or use send(to, command)";
    return host().keyOf(command).orElseThrow(() -> new IllegalStateException(rule));
  }

  /**
   * Runs a step that takes a command. The compiler accepts any object for that, and the key
   * function or the codec would not say what is wrong with an object of another type.
   */
  void withCommand(Object command, Runnable step) {
    try {
      step.run();
    } catch (ClassCastException | IllegalArgumentException e) {
      Class<?> type =
          new Codecs<>(host().commands(), PlainCodecs.BYTES, PlainCodecs.BYTES)
              .commandType()
              .orElse(Object.class);
      if (type.isInstance(command) || type.isPrimitive()) {
        throw e;
      }
      String advice =
          "a key can send and schedule only commands of its state machine, but %s is no %s"
              .formatted(command.getClass().getName(), type.getName());
      throw new CodecException(advice, advice, e);
    }
  }
}
