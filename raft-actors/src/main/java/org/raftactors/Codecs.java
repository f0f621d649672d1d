package org.raftactors;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.cbor.CborTypeCheck;

/**
 * The codecs of a state machine. They can also {@linkplain #withKeys(Function, Function) name the
 * key} of each command and query, so that callers give no key.
 *
 * @param command for what goes into the log
 * @param query for what is read
 * @param result for what both return
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public record Codecs<C, Q, R>(Codec<C> command, Codec<Q> query, Codec<R> result) {

  /**
   * Returns the {@linkplain Codec#of default codecs} of three classes. A command or query with an
   * unknown field is refused, so that older code never executes a part of it. Unknown fields of a
   * result are skipped, so that an older client can read the answer of a newer leader, unless the
   * result also lacks a field that is no {@code Optional}, as after a renaming.
   *
   * @param command the class or sealed type of the commands
   * @param query the class or sealed type of the queries
   * @param result the class or sealed type of the results
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return codecs that do not name keys yet
   * @throws IllegalArgumentException if two classes of a type have the same stored name, or if a
   *     record is the key of a map and would not come back
   */
  public static <C, Q, R> Codecs<C, Q, R> of(Class<C> command, Class<Q> query, Class<R> result) {
    List.of(command, query, result).forEach(CborTypeCheck::refuseLostMaps);
    Codec<R> results = Codec.of(result);
    return new Codecs<>(
        Codec.of(command),
        Codec.of(query),
        results instanceof CborCodec<R> cbor ? cbor.ignoringUnknownFields() : results);
  }

  /**
   * Names the key of each command and each query. Callers then need not give a key, and a client
   * refuses a request that is given another key. The functions run on the caller's thread, and must
   * give the same key for a value in every process and in every version of the application. Nothing
   * that is stored or sent changes. So the functions can be added to a running service, and the
   * codecs of every client need them.
   *
   * @param keyOfCommand gives the key whose state a command touches
   * @param keyOfQuery gives the key whose state a query reads
   * @return codecs that write the same bytes, and know the keys
   */
  public Codecs<C, Q, R> withKeys(
      Function<? super C, String> keyOfCommand, Function<? super Q, String> keyOfQuery) {
    return new Codecs<>(
        new KeyedCodec<>(command, keyOfCommand), new KeyedCodec<>(query, keyOfQuery), result);
  }

  /**
   * Names the key of each command, for an application whose queries do not contain their keys. See
   * {@link #withKeys(Function, Function)}.
   *
   * @param keyOfCommand gives the key whose state a command touches
   * @return codecs that write the same bytes, and know the keys of commands
   */
  public Codecs<C, Q, R> withKeys(Function<? super C, String> keyOfCommand) {
    return new Codecs<>(new KeyedCodec<>(command, keyOfCommand), query, result);
  }

  /** {@return the class of the commands if their codec is a {@link CborCodec}, or else empty} */
  public Optional<Class<?>> commandType() {
    return KeyedCodec.withoutKeys(command) instanceof CborCodec<C> cbor
        ? Optional.of(cbor.type())
        : Optional.empty();
  }

  /** {@return true if {@link #keyOfCommand} finds keys} */
  public boolean namesKeysOfCommands() {
    return command instanceof KeyedCodec;
  }

  /**
   * Finds the key of a command.
   *
   * @param value a command
   * @return empty if these codecs do not know the keys of commands
   * @throws IllegalArgumentException if the key function returns null
   */
  public Optional<String> keyOfCommand(C value) {
    return KeyedCodec.keyOf(command, value);
  }

  /**
   * Finds the key of a query.
   *
   * @param value a query
   * @return empty if these codecs do not know the keys of queries
   * @throws IllegalArgumentException if the key function returns null
   */
  public Optional<String> keyOfQuery(Q value) {
    return KeyedCodec.keyOf(query, value);
  }
}
