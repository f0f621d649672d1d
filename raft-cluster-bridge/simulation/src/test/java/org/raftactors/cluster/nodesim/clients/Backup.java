package org.raftactors.cluster.nodesim.clients;

import java.util.Map;
import org.raftactors.cluster.nodesim.money.Books;

/** A finished backup, with the value of each key and the accounts in it. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Backup(byte[] bytes, Map<String, String> values, Books books) {}
