/** State machines in an application; README.md and the manual show parts of it. */
@NullMarked
package org.raftactors.examples.embedding;

import org.jspecify.annotations.NullMarked;
