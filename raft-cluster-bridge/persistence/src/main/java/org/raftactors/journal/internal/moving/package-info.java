/**
 * Copies and compares entities between the replicated journal and other plugins. The code blocks,
 * and runs on threads of its own.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.moving;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
