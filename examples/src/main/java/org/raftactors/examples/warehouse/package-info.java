/** A warehouse with orders that expire, and a read model in SQL. */
@NullMarked
package org.raftactors.examples.warehouse;

import org.jspecify.annotations.NullMarked;
