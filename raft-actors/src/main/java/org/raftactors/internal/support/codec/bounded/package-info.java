/**
 * Keeps the encoding and decoding of an application's values within the heap and the stack. An
 * encoding stops at its limit of size or depth, and a deep value is handled on a large stack.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.codec.bounded;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
