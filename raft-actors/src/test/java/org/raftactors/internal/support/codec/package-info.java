/** Tests of the binary formats. */
@NullMarked
package org.raftactors.internal.support.codec;

import org.jspecify.annotations.NullMarked;
