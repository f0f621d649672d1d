/** Small classes that know nothing about Raft, and that several packages use. */
@InternalApi
@NullMarked
package org.raftactors.internal.support.util;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
