/**
 * The layer that supplies what all higher layers need. It has the threads of replicas ({@code
 * loop}), clocks and randomness ({@code process}), the shares of the heap ({@code memory}), the
 * reading of settings ({@code settings}), the format levels ({@code format}), the spans of requests
 * ({@code tracing}), the uses of Pekko's internals ({@code pekko}) and small helpers ({@code
 * util}). It also has the messages of clients and nodes to replicas ({@code requests}), the bytes
 * of messages and values ({@code codec}), counters and samples ({@code monitoring}), and TLS
 * ({@code security}).
 *
 * <p>It may use {@code core} and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
