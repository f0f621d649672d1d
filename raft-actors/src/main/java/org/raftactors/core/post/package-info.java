/** The values and bytes of the messages that keys send to each other. */
@InternalApi
@NullMarked
package org.raftactors.core.post;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
