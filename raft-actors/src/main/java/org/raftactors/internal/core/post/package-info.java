/** The values and bytes of the messages that keys send to each other. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.post;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
