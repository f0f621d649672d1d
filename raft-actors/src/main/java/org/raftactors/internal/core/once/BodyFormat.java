package org.raftactors.internal.core.once;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The bytes of a body, as its flags say. A single command is [type] and its bytes, up to the end. A
 * list is a count (int), then [type], length (int) and bytes of each. A type is a length (byte) and
 * UTF-8.
 */
final class BodyFormat {
  private static final int LIST = 1;
  private static final int TYPED = 2;
  private static final int NO_COMMAND = 4;

  private BodyFormat() {}

  static int flags(Body body) {
    if (body.commands().isEmpty()) {
      return NO_COMMAND;
    }
    int flags = body.list() ? LIST : 0;
    for (int i = 0; i < body.commands().size(); i++) {
      flags |= body.commands().get(i).type().isEmpty() ? 0 : TYPED;
    }
    return flags;
  }

  static int size(Body body, int flags) {
    long size = body.list() ? Integer.BYTES * (1L + body.commands().size()) : 0;
    for (Command command : body.commands()) {
      size += command.length();
      size += (flags & TYPED) == 0 ? 0 : 1 + command.type().getBytes(UTF_8).length;
    }
    if (size > 1 << 30) {
      throw new IllegalArgumentException("commands of " + size + " bytes exceed 1 GiB");
    }
    return (int) size;
  }

  static void write(ByteBuffer out, Body body, int flags) {
    if (body.list()) {
      out.putInt(body.commands().size());
    }
    for (Command command : body.commands()) {
      if ((flags & TYPED) != 0) {
        byte[] type = command.type().getBytes(UTF_8);
        out.put((byte) type.length).put(type);
      }
      if (body.list()) {
        out.putInt(command.length());
      }
      out.put(command.bytes(), command.offset(), command.length());
    }
  }

  /** Reads all that is left in the buffer. */
  static Body read(ByteBuffer in, int flags) {
    Body body;
    if (flags == NO_COMMAND) {
      body = Body.NONE;
    } else if ((flags & ~(LIST | TYPED)) != 0) {
      throw new IllegalArgumentException("the flags " + flags + " are unknown");
    } else if ((flags & LIST) == 0) {
      body = Body.of(readCommand(in, flags));
    } else {
      List<Command> commands = new ArrayList<>();
      for (int left = in.getInt(); left > 0; left--) {
        commands.add(readCommand(in, flags));
      }
      body = Body.listOf(commands);
    }
    Buffers.requireEnd(in);
    return body;
  }

  @SuppressWarnings("ByteBufferBackingArray") // all buffers of this package wrap an array
  private static Command readCommand(ByteBuffer in, int flags) {
    String type = (flags & TYPED) == 0 ? "" : readType(in);
    int length = (flags & LIST) == 0 ? in.remaining() : Buffers.available(in, in.getInt());
    int offset = in.position();
    in.position(offset + length);
    return new Command(type, in.array(), offset, length);
  }

  private static String readType(ByteBuffer in) {
    byte[] bytes = Buffers.take(in, Byte.toUnsignedInt(in.get()));
    String type = new String(bytes, UTF_8);
    if (!Arrays.equals(bytes, type.getBytes(UTF_8))) {
      throw new IllegalArgumentException("a type name is not UTF-8");
    }
    return type;
  }

  /** Copies flags and body into one array, which holds no buffer of the log in memory. */
  static byte[] pack(Body body) {
    int flags = flags(body);
    ByteBuffer out = ByteBuffer.allocate(1 + size(body, flags));
    write(out.put((byte) flags), body, flags);
    return out.array();
  }

  static Body unpack(byte[] packed) {
    ByteBuffer in = ByteBuffer.wrap(packed);
    return read(in, in.get());
  }
}
