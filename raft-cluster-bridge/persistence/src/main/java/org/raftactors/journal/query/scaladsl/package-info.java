/** The read journal of the replicated journal, for Scala. */
@NullMarked
package org.raftactors.journal.query.scaladsl;

import org.jspecify.annotations.NullMarked;
