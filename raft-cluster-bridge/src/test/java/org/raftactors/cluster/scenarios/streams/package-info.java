/** Tests streams, projections and the work of leaders. */
package org.raftactors.cluster.scenarios.streams;
