/** Nodes as guests in an application with Cluster Sharding and a split brain resolver. */
@NullMarked
package org.raftactors.examples.sharding;

import org.jspecify.annotations.NullMarked;
