/**
 * The layer that supplies what all higher layers need. It has the threads of replicas ({@code
 * loop}), clocks and randomness ({@code process}), the shares of the heap ({@code memory}), the
 * reading of settings ({@code settings}), the format levels ({@code format}), the spans of requests
 * ({@code tracing}), the uses of Pekko's internals ({@code pekko}) and small helpers ({@code
 * util}). The packages {@code codec}, {@code monitoring} and {@code security} of {@code
 * org.raftactors} belong to it, too.
 *
 * <p>It may use {@code core} and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
