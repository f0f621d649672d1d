/** Simulations as users write them, including two that find bugs: a raffle and an auction. */
@NullMarked
package org.raftactors.examples.simulation;

import org.jspecify.annotations.NullMarked;
