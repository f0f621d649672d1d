/** Reads, compiles and loads the planted bugs of all modules. */
@NullMarked
package org.raftactors.planted;

import org.jspecify.annotations.NullMarked;
