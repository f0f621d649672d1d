/** The commands that {@link org.raftactors.journal.JournalAdmin} adds to the tool for operators. */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.admin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
