/**
 * Sets up Jackson for {@link org.raftactors.CborCodec}, and refuses classes and values that would
 * not be read back as they were written.
 */
@InternalApi
@NullMarked
package org.raftactors.codec.cbor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
