/**
 * The values and bytes of the messages that keys send to each other.
 *
 * <p>A <i>packet</i> is the library's own command, query or answer about messages or calls.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.post;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
