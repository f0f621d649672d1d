/** Tests of the recipes: their rules alone, and clusters whose leaders are killed. */
@NullMarked
package org.raftactors.examples.recipes;

import org.jspecify.annotations.NullMarked;
