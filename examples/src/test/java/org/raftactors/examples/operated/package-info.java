/** Tests of nodes and clients that are operated by settings and commands alone. */
@NullMarked
package org.raftactors.examples.operated;

import org.jspecify.annotations.NullMarked;
