/** A replicated wallet: its state machine, its HTTP interface, and the program that runs both. */
@NullMarked
package org.raftactors.examples.wallet;

import org.jspecify.annotations.NullMarked;
