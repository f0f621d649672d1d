package org.raftactors.persistence.rocksdb.internal.format;

/** A serialized object: which serializer wrote it, its type hint, and the bytes. */
@SuppressWarnings("ArrayRecordComponent") // Never compared; a defensive copy would cost.
public record Payload(int serializerId, String manifest, byte[] bytes) {}
