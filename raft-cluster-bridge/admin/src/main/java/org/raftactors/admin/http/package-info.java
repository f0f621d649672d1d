/**
 * HTTP routes for the operators of a node. The manual's page "HTTP routes" lists them with their
 * parameters and common statuses. This text describes the answers, which the command line also
 * prints with {@code --json}. Below the role {@code admin}, they lack all sentences that may name a
 * key or quote an exception.
 *
 * <h2>Health and findings</h2>
 *
 * <p>A failed health check has {@code problems}. {@code /cluster/ready} names a broken partition in
 * {@code remaining} if a stop of the nodes in {@code without} makes it no worse. {@code
 * /cluster/partitions} has {@code confirmed} false if the list may be outdated.
 *
 * <p>{@code explain} answers 200 whatever it finds, and leaves out unknown values. It has the
 * {@code node} that asked the others, its {@code time} and {@code cluster}, a {@code summary}, and
 * these lists:
 *
 * <ul>
 *   <li>{@code findings}, the most urgent first, with {@code code}, {@code severity}, {@code node},
 *       {@code partitions}, {@code text}, {@code remedy} and {@code figures}. Of equal findings,
 *       the first lists the other nodes in {@code alsoOn}, and the others have {@code repeated}.
 *   <li>{@code nodes}, with {@code id}, {@code address}, {@code state}, {@code condition}, {@code
 *       ready}, {@code appVersion}, {@code drained}, {@code replicas}, {@code leaders}, {@code
 *       syncMicros} and {@code freeBytes}.
 *   <li>{@code partitions}, with {@code id}, {@code leader}, {@code term}, {@code commitIndex},
 *       {@code bytes}, {@code move} and {@code replicas}. A replica has {@code node}, {@code role}
 *       and its {@code lag} in entries, and also terms and indexes if you ask about one partition.
 *   <li>{@code load}, with {@code requestsPerSecond}, {@code failuresPerSecond} and {@code
 *       p99Micros} of the nodes' clients, for up to 30 periods of ten seconds, the newest first.
 *   <li>{@code events}, the last 100, with {@code time}, {@code node}, {@code partition}, {@code
 *       kind} and {@code text}.
 *   <li>{@code calls}, with the {@code waiting} and {@code running} calls of each {@code kind}.
 *   <li>{@code otherViews}, with {@code node}, {@code summary} and {@code findings} of each node
 *       that the first does not reach. Only the command adds this list.
 * </ul>
 *
 * <h2>Keys</h2>
 *
 * <ul>
 *   <li>{@code rows} has {@code partition} and {@code items}, and on the last page any {@code
 *       marks} of messages. An item has {@code kind}, and may have {@code number}, {@code time} and
 *       {@code callKind}. People read {@code quotedName} (or the older {@code name}) and {@code
 *       value}. Programs read {@code nameBytes}, {@code nameInBase64}, {@code plainName} (if
 *       printable) and {@code valueBytes}, and for a value that is not cut {@code valueInBase64},
 *       {@code valueAsJson} (if CBOR) and {@code valueAsText} (if UTF-8).
 *   <li>{@code history} has {@code partition}, {@code node} and {@code events} between {@code from}
 *       and {@code until}. Its {@code end} is {@code page}, {@code start}, {@code split}, {@code
 *       merge} or {@code compacted}. With {@code mayLag}, it may lack the latest commands, and it
 *       leaves out {@code keyless} ones. An event has {@code index}, {@code time}, {@code source},
 *       {@code outcome}, {@code attempts}, {@code effects} and {@code omittedEffects}, and may have
 *       {@code command}, {@code result}, {@code idHash}, {@code sender}, {@code number}, {@code
 *       callId}, {@code cause} and {@code exception}. Values have the fields of {@code rows}.
 *   <li>{@code stalled-pairs} has the lists {@code pairs} (with the {@code cause} {@code refused},
 *       {@code numbers-differ} or {@code too-old}), {@code held}, {@code cycling} and {@code late}.
 *       A pair has {@code partition}, {@code from}, {@code to}, the numbers {@code sent}, {@code
 *       settled}, {@code received} and {@code next}, and the next {@code command}. If that cannot
 *       be decoded, it is in Base64, and {@code storedCommand} shows it as {@code rows} does.
 *       {@code total} counts the stalled and held pairs.
 *   <li>{@code redeliver} needs {@code reused=true} if the target has received the number before,
 *       or may have forgotten the message. {@code sent} limits that to the messages up to a number.
 *   <li>{@code calls} has {@code calls} with {@code partition}, {@code key}, {@code id}, {@code
 *       kind}, {@code time}, {@code ageMillis} and a {@code deadline} that may be null. Its default
 *       {@code limit} is 100. {@code cancel-calls} counts those that it has {@code cancelled}, and
 *       those that it has left as {@code withoutDeadline}. Both work for a few seconds, so follow
 *       {@code next} even after a page without calls.
 *   <li>{@code views} has {@code name}, {@code state}, {@code percent}, {@code rows}, {@code bytes}
 *       and {@code node} for each view. {@code find} has {@code rows}, or answers 503 with the
 *       cause.
 * </ul>
 *
 * <p>The {@code limit} of pairs and calls is at most 10,000. These routes answer 409 for an unknown
 * partition, kind, call or view, for a pair or key that is not in the required state, for rows
 * without a {@code DiskMachine}, and if nodes run too early a release. They answer 503 if a
 * partition does not answer.
 *
 * <h2>Changes</h2>
 *
 * <ul>
 *   <li>{@code snapshot} has {@code taken}, {@code name}, {@code index}, {@code term}, {@code
 *       sizeBytes} and {@code hash}. It answers 404 without a replica, and 500 if snapshots fail or
 *       are not supported.
 *   <li>{@code restore-point} streams a line with {@code obstacle} each second, for up to {@code
 *       wait} seconds (60). It answers 503 without a log archive.
 *   <li>{@code purge} waits {@code grace} seconds (60) before it cuts the logs, and goes on without
 *       its caller. It streams a line with {@code node}, {@code cluster}, {@code step}, {@code
 *       lastPlan}, {@code nodes}, {@code left} and {@code idRowsMillis} each second, the last with
 *       an empty {@code step}. It answers 200 whatever is left, and 503 during another purge.
 *       {@code recording} has {@code node}, {@code run}, {@code hasArchive} and {@code recording}.
 *   <li>{@code backup} is binary. A failure after its beginning is recorded at the end of the
 *       stream.
 *   <li>{@code transfer} has {@code outcome} ({@code done} or {@code already-leader}), {@code
 *       partition}, {@code leader} and {@code term}. Balancing, if it is on, leaves the leadership
 *       alone for {@code heldMillis}.
 *   <li>{@code pause-calls} answers 200 once all nodes have confirmed, and otherwise names the
 *       others with 504.
 *   <li>A complete plan names the new partition of a split, or the survivor of a merge. A 409 is
 *       {@code refused}, or {@code given-up} if the plan has ended without effect. After a 503, ask
 *       another node.
 * </ul>
 *
 * <p>404 stands for an unknown plan, an unknown partition in {@code explain}, or {@code /metrics}
 * without {@code raft-cluster-metrics}.
 */
@NullMarked
package org.raftactors.admin.http;

import org.jspecify.annotations.NullMarked;
