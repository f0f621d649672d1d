package org.raftactors.cluster.nodesim.clients;

import java.util.Map;
import org.raftactors.cluster.nodesim.money.Books;

/**
 * A finished backup, with the value of each key and the accounts in it.
 *
 * @param isEven what its header says
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Backup(byte[] bytes, Map<String, String> values, Books books, boolean isEven) {}
