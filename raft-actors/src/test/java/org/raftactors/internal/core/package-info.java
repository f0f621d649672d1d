/** Tests of the parts of the core that scripts cannot reach. */
@NullMarked
package org.raftactors.internal.core;

import org.jspecify.annotations.NullMarked;
