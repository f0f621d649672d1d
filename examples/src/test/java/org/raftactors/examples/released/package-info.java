/**
 * Guards of the two promises: what the manual of the last release shows keeps working, and what any
 * release has stored opens whole.
 */
@NullMarked
package org.raftactors.examples.released;

import org.jspecify.annotations.NullMarked;
