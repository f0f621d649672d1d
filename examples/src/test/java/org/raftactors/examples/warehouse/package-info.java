/** Tests of the warehouse. */
@NullMarked
package org.raftactors.examples.warehouse;

import org.jspecify.annotations.NullMarked;
