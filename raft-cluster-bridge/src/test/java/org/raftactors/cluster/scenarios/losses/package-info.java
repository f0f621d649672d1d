/** Tests clusters that have lost data or a majority of their nodes, and their recovery. */
package org.raftactors.cluster.scenarios.losses;
