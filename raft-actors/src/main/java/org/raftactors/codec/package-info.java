/**
 * Classes of the codecs that cannot move, because settings, logs or the messages of other nodes
 * have their names.
 */
@InternalApi
@NullMarked
package org.raftactors.codec;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
