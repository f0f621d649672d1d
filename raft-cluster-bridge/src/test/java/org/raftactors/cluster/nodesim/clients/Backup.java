package org.raftactors.cluster.nodesim.clients;

import java.util.Map;

/** A finished backup, and the value of each key in it. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Backup(byte[] bytes, Map<String, String> values) {}
