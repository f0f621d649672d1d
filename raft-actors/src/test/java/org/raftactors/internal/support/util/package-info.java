/** Tests of the small value classes. */
@NullMarked
package org.raftactors.internal.support.util;

import org.jspecify.annotations.NullMarked;
