/** Tests of the small value classes. */
@NullMarked
package org.raftactors.util;

import org.jspecify.annotations.NullMarked;
