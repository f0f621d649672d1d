/** Tests that need the programs of both the examples and the tools. */
@NullMarked
package org.raftactors.examples.tools;

import org.jspecify.annotations.NullMarked;
