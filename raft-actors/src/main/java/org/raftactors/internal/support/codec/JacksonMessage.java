package org.raftactors.internal.support.codec;

/**
 * Marks rare messages and records that go as CBOR by Pekko's serializer with Jackson; {@code
 * reference.conf} binds it. New ones use it. {@link CborSerializer} is left to those that are
 * written by it already.
 *
 * <p>Fields that a reader does not know are ignored. Those that the writer left out are 0, false or
 * empty options, and anything else makes the message be refused: let a record grow by primitives
 * and {@code Optional}, or name a {@code JacksonMigration} for it in {@code
 * pekko.serialization.jackson.raft-actors-jackson.migrations}. Each class has a name for good in
 * {@code raft-actors.cbor-names}, which stands beside the bytes.
 *
 * <p>A node of a release without this serializer drops such a message and logs a warning: send it
 * to those who are known to understand it, or as something that may get lost.
 */
public interface JacksonMessage {}
