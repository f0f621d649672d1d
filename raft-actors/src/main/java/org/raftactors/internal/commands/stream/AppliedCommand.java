package org.raftactors.internal.commands.stream;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.Applied;
import org.raftactors.Codec;
import org.raftactors.Token;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Changes.Kind;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.util.Wtf8;

/** Decodes the parts of a command's record on demand. */
record AppliedCommand<C, R>(FollowedCommand encoded, Codec<C> commands, Codec<R> results)
    implements Applied<C, R> {

  @Override
  public String id() {
    return CommandIds.of(encoded.token(), encoded.time(), encoded.place());
  }

  @Override
  public Token token() {
    return encoded.token();
  }

  @Override
  public Instant timestamp() {
    return encoded.time();
  }

  @Override
  public C command() {
    return encoded.decode(commands);
  }

  @Override
  public Optional<String> sender() {
    return encoded.sender();
  }

  @Override
  public boolean hasOutcome() {
    return encoded.run() != null;
  }

  @Override
  public Optional<R> result() {
    return Optional.ofNullable(run().result()).map(bytes -> CodecCalls.decode(results, bytes));
  }

  @Override
  public List<Change> changes() {
    List<Change> rows = new ArrayList<>();
    Changes.read(
        run().changes(),
        (kind, key, first, second) -> {
          if (kind == Kind.PUT || kind == Kind.DELETE || kind == Kind.DELETE_RANGE) {
            rows.add(new RowChange(kind, key, first, second));
          }
        });
    return rows;
  }

  @Override
  public List<Map.Entry<String, C>> sent() {
    List<Map.Entry<String, C>> messages = new ArrayList<>();
    Changes.read(
        run().changes(),
        (kind, key, to, command) -> {
          if (kind == Kind.SEND) {
            messages.add(Map.entry(text(to), CodecCalls.decode(commands, command)));
          }
        });
    return messages;
  }

  private Verdict.Run run() {
    if (encoded.run() == null) {
      throw new IllegalStateException(
          "entry %s has no outcome: only StateStore.recording records one. Check hasOutcome() first"
              .formatted(token().asText()));
    }
    return encoded.run();
  }

  private static String text(byte[] bytes) {
    return Wtf8.decode(bytes, 0, bytes.length);
  }

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record RowChange(Kind kind, byte[] ofKey, byte[] first, byte[] second) implements Change {
    @Override
    public String key() {
      return text(ofKey);
    }

    @Override
    public byte[] nameBytes() {
      return first.clone();
    }

    @Override
    public String name() {
      return text(first);
    }

    @Override
    public <T> Optional<T> value(Codec<T> codec) {
      return kind == Kind.PUT
          ? Optional.ofNullable(CodecCalls.decode(codec, second))
          : Optional.empty();
    }

    @Override
    public boolean isRange() {
      return kind == Kind.DELETE_RANGE;
    }

    @Override
    public Optional<byte[]> rangeEnd() {
      return isRange() && second.length > 0 ? Optional.of(second.clone()) : Optional.empty();
    }
  }
}
