/** The application that {@code chaos --workload journal} runs: sharded accounts on the journal. */
@NullMarked
package org.raftactors.examples.journal;

import org.jspecify.annotations.NullMarked;
