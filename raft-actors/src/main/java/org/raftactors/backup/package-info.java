/** The store for backups and for the log archive, and the description of a backup. */
@NullMarked
package org.raftactors.backup;

import org.jspecify.annotations.NullMarked;
