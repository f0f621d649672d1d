/** The recipes of examples/RECIPES.md. They use only the public API, and are meant to be copied. */
@NullMarked
package org.raftactors.examples.recipes;

import org.jspecify.annotations.NullMarked;
