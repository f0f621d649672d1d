/** Tests of the routes that only the chaos runner's nodes have. */
@NullMarked
package org.raftactors.examples.kv;

import org.jspecify.annotations.NullMarked;
