/** The benchmark of {@code examples/bin/shop bench}, which runs on any journal. */
@NullMarked
package org.raftactors.examples.shop.bench;

import org.jspecify.annotations.NullMarked;
