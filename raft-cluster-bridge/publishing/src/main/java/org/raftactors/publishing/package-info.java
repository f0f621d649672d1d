/** Lays out what Maven has built as a repository that Maven Central accepts. */
@NullMarked
package org.raftactors.publishing;

import org.jspecify.annotations.NullMarked;
