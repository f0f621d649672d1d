/** Tests how partitions start, sleep, split and merge. */
package org.raftactors.cluster.scenarios.partitions;
