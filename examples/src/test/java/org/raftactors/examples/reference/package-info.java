/**
 * Tests that generate the reference pages of the manual from the sources, and keep them current.
 */
@NullMarked
package org.raftactors.examples.reference;

import org.jspecify.annotations.NullMarked;
