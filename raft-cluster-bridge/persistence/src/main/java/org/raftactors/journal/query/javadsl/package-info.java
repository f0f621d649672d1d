/** The read journal of the replicated journal, for Java. */
@NullMarked
package org.raftactors.journal.query.javadsl;

import org.jspecify.annotations.NullMarked;
