/** The first program of {@code src-docs/first-service.md}: three nodes in one process. */
@NullMarked
package org.raftactors.examples.demo;

import org.jspecify.annotations.NullMarked;
