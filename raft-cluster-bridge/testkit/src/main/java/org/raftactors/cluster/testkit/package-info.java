/**
 * Real nodes in the JVM of a test. {@link org.raftactors.cluster.testkit.TestCluster} starts them,
 * and depends on no test framework.
 */
@NullMarked
package org.raftactors.cluster.testkit;

import org.jspecify.annotations.NullMarked;
