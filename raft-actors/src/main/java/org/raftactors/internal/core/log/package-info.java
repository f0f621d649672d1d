/**
 * The replicated log: its entries, the bounded tail of it that is in memory, and the terms of all
 * of it.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.log;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
