/** The demo, which runs three nodes in one process. */
@NullMarked
package org.raftactors.examples.demo;

import org.jspecify.annotations.NullMarked;
